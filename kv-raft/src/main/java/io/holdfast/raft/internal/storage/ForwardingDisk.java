package io.holdfast.raft.internal.storage;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;

/** A base class for disk decorators, as thread-safe as its delegate. */
public abstract class ForwardingDisk implements Disk {
  private final Disk disk;

  /** Creates a disk that delegates to {@code disk}. */
  protected ForwardingDisk(Disk disk) {
    this.disk = disk;
  }

  /** Decorates a created or opened file. The default returns it unchanged. */
  protected DiskFile around(Path path, DiskFile file) {
    return file;
  }

  @Override
  public DiskFile create(Path file) throws IOException {
    return around(file, disk.create(file));
  }

  @Override
  public DiskFile open(Path file) throws IOException {
    return around(file, disk.open(file));
  }

  @Override
  public boolean exists(Path path) throws IOException {
    return disk.exists(path);
  }

  @Override
  public List<String> list(Path folder) throws IOException {
    return disk.list(folder);
  }

  @Override
  public void createFolder(Path folder) throws IOException {
    disk.createFolder(folder);
  }

  @Override
  public void rename(Path from, Path to) throws IOException {
    disk.rename(from, to);
  }

  @Override
  public void delete(Path file) throws IOException {
    disk.delete(file);
  }

  @Override
  public void syncFolder(Path folder) throws IOException {
    disk.syncFolder(folder);
  }

  @Override
  public long usableBytes(Path folder) {
    return disk.usableBytes(folder);
  }

  /** A base class for file decorators. */
  public abstract static class ForwardingFile implements DiskFile {
    private final DiskFile file;

    /** Creates a file that delegates to {@code file}. */
    protected ForwardingFile(DiskFile file) {
      this.file = file;
    }

    @Override
    public long size() throws IOException {
      return file.size();
    }

    @Override
    public void read(ByteBuffer into, long position) throws IOException {
      file.read(into, position);
    }

    @Override
    public void write(ByteBuffer from, long position) throws IOException {
      file.write(from, position);
    }

    @Override
    public void sync() throws IOException {
      file.sync();
    }

    @Override
    public void close() throws IOException {
      file.close();
    }
  }
}
