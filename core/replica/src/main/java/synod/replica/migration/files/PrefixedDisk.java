package synod.replica.migration.files;

import java.util.List;
import synod.journal.Disk;
import synod.journal.DiskFile;

/** The files of a disk whose names begin with a prefix, as a disk of their own. */
record PrefixedDisk(Disk disk, String prefix) implements Disk {
    @Override
    public List<String> list() {
        return disk.list().stream()
                .filter(name -> name.startsWith(prefix))
                .map(name -> name.substring(prefix.length()))
                .toList();
    }

    @Override
    public DiskFile open(String name) {
        return disk.open(prefix + name);
    }

    @Override
    public boolean exists(String name) {
        return disk.exists(prefix + name);
    }

    @Override
    public void rename(String from, String to) {
        disk.rename(prefix + from, prefix + to);
    }

    @Override
    public void delete(String name) {
        disk.delete(prefix + name);
    }

    @Override
    public void fsyncDirectory() {
        disk.fsyncDirectory();
    }

    @Override
    public long freeBytes() {
        return disk.freeBytes();
    }
}
