package io.cadastre.engines;

import java.io.IOException;
import java.util.Arrays;
import org.apache.hadoop.conf.Configuration;
import org.apache.hadoop.fs.FSDataInputStream;
import org.apache.hadoop.fs.contract.AbstractContractBulkDeleteTest;
import org.apache.hadoop.fs.contract.AbstractContractContentSummaryTest;
import org.apache.hadoop.fs.contract.AbstractContractCopyFromLocalTest;
import org.apache.hadoop.fs.contract.AbstractContractCreateTest;
import org.apache.hadoop.fs.contract.AbstractContractDeleteTest;
import org.apache.hadoop.fs.contract.AbstractContractEtagTest;
import org.apache.hadoop.fs.contract.AbstractContractGetFileStatusTest;
import org.apache.hadoop.fs.contract.AbstractContractMkdirTest;
import org.apache.hadoop.fs.contract.AbstractContractOpenTest;
import org.apache.hadoop.fs.contract.AbstractContractRenameTest;
import org.apache.hadoop.fs.contract.AbstractContractSeekTest;
import org.apache.hadoop.fs.contract.AbstractContractUnbufferTest;
import org.apache.hadoop.fs.contract.AbstractContractVectoredReadTest;
import org.apache.hadoop.fs.contract.AbstractFSContract;
import org.apache.hadoop.fs.contract.ContractTestUtils;

/** Binds Hadoop's contract tests to {@link S3aEngine}. JUnit needs public classes. */
public final class S3aContracts {
  private S3aContracts() {}

  public static final class BulkDelete extends AbstractContractBulkDeleteTest {
    @Override
    protected AbstractFSContract createContract(Configuration unused) {
      return S3aEngine.contract();
    }
  }

  public static final class ContentSummary extends AbstractContractContentSummaryTest {
    @Override
    protected AbstractFSContract createContract(Configuration unused) {
      return S3aEngine.contract();
    }
  }

  public static final class CopyFromLocal extends AbstractContractCopyFromLocalTest {
    @Override
    protected AbstractFSContract createContract(Configuration unused) {
      return S3aEngine.contract();
    }
  }

  public static final class Create extends AbstractContractCreateTest {
    @Override
    protected AbstractFSContract createContract(Configuration unused) {
      return S3aEngine.contract();
    }
  }

  public static final class Delete extends AbstractContractDeleteTest {
    @Override
    protected AbstractFSContract createContract(Configuration unused) {
      return S3aEngine.contract();
    }
  }

  public static final class Etag extends AbstractContractEtagTest {
    @Override
    protected AbstractFSContract createContract(Configuration unused) {
      return S3aEngine.contract();
    }
  }

  public static final class GetFileStatus extends AbstractContractGetFileStatusTest {
    @Override
    protected AbstractFSContract createContract(Configuration unused) {
      return S3aEngine.contract();
    }
  }

  public static final class Mkdir extends AbstractContractMkdirTest {
    @Override
    protected AbstractFSContract createContract(Configuration unused) {
      return S3aEngine.contract();
    }
  }

  public static final class Open extends AbstractContractOpenTest {
    @Override
    protected AbstractFSContract createContract(Configuration unused) {
      return S3aEngine.contract();
    }
  }

  public static final class Rename extends AbstractContractRenameTest {
    @Override
    protected AbstractFSContract createContract(Configuration unused) {
      return S3aEngine.contract();
    }
  }

  public static final class Seek extends AbstractContractSeekTest {
    @Override
    protected AbstractFSContract createContract(Configuration unused) {
      return S3aEngine.contract();
    }
  }

  public static final class Unbuffer extends AbstractContractUnbufferTest {
    /** Hadoop's version requires one read to fill the buffer, which no stream promises. */
    @Override
    protected void validateFileContents(FSDataInputStream stream, int length, int start)
        throws IOException {
      byte[] written = ContractTestUtils.dataset(TEST_FILE_LEN, 0, 255);
      assertArrayEquals(
          Arrays.copyOfRange(written, start, start + length), stream.readNBytes(length));
    }

    @Override
    protected AbstractFSContract createContract(Configuration unused) {
      return S3aEngine.contract();
    }
  }

  public static final class VectoredRead extends AbstractContractVectoredReadTest {
    public VectoredRead(String buffers) {
      super(buffers);
    }

    @Override
    protected AbstractFSContract createContract(Configuration unused) {
      return S3aEngine.contract();
    }
  }
}
