package io.cadastre.ufs.testing;

import io.cadastre.ufs.spi.UfsSettings;
import io.cadastre.ufs.spi.UnderFileSystem;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;

/** The contract holds for a plug-in that does not implement {@link UnderFileSystem#replace}. */
class DefaultReplaceTest extends MemoryUnderFileSystemTest {
  @Override
  protected UnderFileSystem open(UfsSettings settings) {
    UnderFileSystem store = super.open(settings);
    InvocationHandler withoutReplace =
        (proxy, method, arguments) -> {
          try {
            return method.getName().equals("replace")
                ? InvocationHandler.invokeDefault(proxy, method, arguments)
                : method.invoke(store, arguments);
          } catch (InvocationTargetException e) {
            throw e.getCause();
          }
        };
    return (UnderFileSystem)
        Proxy.newProxyInstance(
            getClass().getClassLoader(), new Class<?>[] {UnderFileSystem.class}, withoutReplace);
  }
}
