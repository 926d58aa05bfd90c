package io.cadastre.cli.base;

import io.cadastre.cli.format.ModeText;
import io.cadastre.core.inode.ModeChange;
import io.cadastre.core.path.Glob;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/** Converters of option texts that are checked before anything is sent. */
public final class Converters {
  private Converters() {}

  /** Octal digits only. */
  public static final class Octal implements ITypeConverter<Integer> {
    @Override
    public Integer convert(String text) {
      ModeChange change;
      try {
        change = Symbolic.parse(text);
      } catch (TypeConversionException e) {
        throw invalid(text);
      }
      if (change.needsCurrentMode()) {
        throw invalid(text);
      }
      return change.apply(0, false);
    }

    private static TypeConversionException invalid(String text) {
      return new TypeConversionException(
          "'" + text + "' is not a valid mode; expected octal digits such as 755");
    }
  }

  /** Octal digits or clauses such as u+x. */
  public static final class Symbolic implements ITypeConverter<ModeChange> {
    @Override
    public ModeChange convert(String text) {
      return parse(text);
    }

    static ModeChange parse(String text) {
      try {
        return ModeChange.parse(ModeText.given(text));
      } catch (IllegalArgumentException e) {
        throw new TypeConversionException(e.getMessage());
      }
    }
  }

  /** A shell pattern. */
  public static final class Pattern implements ITypeConverter<Glob> {
    @Override
    public Glob convert(String text) {
      try {
        return Glob.of(text);
      } catch (IllegalArgumentException e) {
        throw new TypeConversionException(e.getMessage());
      }
    }
  }
}
