package synod.server.data;

import java.io.Closeable;
import java.io.File;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;
import synod.replica.identity.data.DataVolumes;
import synod.replica.identity.data.Place;
import synod.replica.identity.data.Quarantine;
import synod.server.files.DataModes;
import synod.server.files.Directories;
import synod.server.files.DurableFile;
import synod.server.files.MigrationMark;
import synod.server.files.ShellWord;
import synod.server.files.TransferException;

/**
 * The real file systems of a server.
 *
 * @param freeBytes returns the free space at an existing path
 */
public record FileVolumes(DataPaths paths, ToLongFunction<Path> freeBytes) implements DataVolumes {
    /** The space that even a small file takes. */
    private static final long BLOCK_BYTES = 4_096;

    public FileVolumes(DataPaths paths) {
        this(paths, path -> path.toFile().getUsableSpace());
    }

    @Override
    public String nameOf(Place place) {
        return paths.resolve(place).toString();
    }

    @Override
    public String shellWordOf(Place place) {
        return ShellWord.of(paths.resolve(place));
    }

    @Override
    public boolean exists(Place place) {
        return Files.exists(paths.resolve(place), LinkOption.NOFOLLOW_LINKS);
    }

    @Override
    public boolean isMissing(Place place) {
        return Files.notExists(paths.resolve(place), LinkOption.NOFOLLOW_LINKS);
    }

    @Override
    public List<String> namesIn(Place directory) {
        String[] names = paths.resolve(directory).toFile().list();
        return names == null ? List.of() : List.of(names);
    }

    @Override
    public boolean areSame(Place one, Place other) throws IOException {
        return Files.isSameFile(paths.resolve(one), paths.resolve(other));
    }

    @Override
    public boolean leadsElsewhere(Place place) throws IOException {
        return Files.isSymbolicLink(paths.resolve(place)) || (exists(place) && !isOneVolume(place, place.parent()));
    }

    private boolean isOneVolume(Place one, Place other) throws IOException {
        return Volume.storeOf(paths.resolve(one)).equals(Volume.storeOf(paths.resolve(other)));
    }

    @Override
    public List<Space> space() throws IOException {
        boolean isShared = isOneVolume(Place.DATA_DIR, Place.LOG_DIR);
        List<Space> known = new ArrayList<>();
        for (Place place : isShared ? List.of(Place.DATA_DIR) : List.of(Place.DATA_DIR, Place.LOG_DIR)) {
            Path directory = paths.resolve(place);
            FileStore store = Volume.storeOf(directory);
            long free = Files.exists(directory) ? freeBytes.applyAsLong(directory) : store.getUsableSpace();
            Volume volume =
                    new Volume(store.getTotalSpace(), free, 0, isShared || place.isInLogDir(), !place.isInLogDir());
            if (volume.isKnown()) {
                long snapshot = volume.hasSnapshots() ? DiskSpace.largestFile(paths.snapshots()) : 0;
                known.add(new Space(
                        place,
                        store.getTotalSpace(),
                        free,
                        volume.neededBytes(snapshot),
                        snapshot,
                        quarantinedBytes(isShared ? List.of(Place.DATA_DIR, Place.LOG_DIR) : List.of(place))));
            }
        }
        return known;
    }

    private long quarantinedBytes(List<Place> directories) throws IOException {
        Set<Path> counted = new HashSet<>();
        long bytes = 0;
        for (Place directory : directories) {
            Path copies = paths.resolve(directory.child(Quarantine.NAME));
            if (Files.isDirectory(copies) && counted.add(copies.toRealPath())) {
                bytes += bytesIn(copies.toRealPath().toFile());
            }
        }
        return bytes;
    }

    /** Skips what it cannot read: an operator may be archiving a copy, and that must not stop a repair. */
    private static long bytesIn(File file) {
        if (Files.isSymbolicLink(file.toPath())) {
            return BLOCK_BYTES;
        }
        File[] children = file.listFiles();
        return Math.max(BLOCK_BYTES, file.length())
                + (children == null
                        ? 0
                        : Stream.of(children).mapToLong(FileVolumes::bytesIn).sum());
    }

    @Override
    public boolean hasZooKeeperData() throws IOException {
        try {
            return !Directories.names(paths.dataDirectory().resolve("version-2"))
                            .isEmpty()
                    && !ApacheBlock.isIn(paths.dataDirectory());
        } catch (TransferException e) {
            throw new IOException(e.getMessage(), e);
        }
    }

    @Override
    public boolean isMigrating() {
        return MigrationMark.isIn(paths.dataDirectory());
    }

    @Override
    public void markMigration() throws IOException {
        MigrationMark.write(paths.dataDirectory());
    }

    @Override
    public String read(Place file) throws IOException {
        return Files.readString(paths.resolve(file));
    }

    @Override
    public void write(Place file, String text) throws IOException {
        DurableFile.of(paths.resolve(file)).replace(text);
    }

    @Override
    public void createDirectories(Place directory) throws IOException {
        DataModes.createDirectory(paths.resolve(directory));
    }

    @Override
    public void rename(Place from, Place to) throws IOException {
        Files.move(paths.resolve(from), paths.resolve(to), StandardCopyOption.ATOMIC_MOVE);
    }

    @Override
    public void delete(Place place) throws IOException {
        Directories.delete(paths.resolve(place));
    }

    @Override
    public void sync(Place directory) throws IOException {
        DurableFile.sync(paths.resolve(directory));
    }

    /** @throws DataFolderException if another process has one of the locks */
    @Override
    public Closeable lock(List<Place> directories) throws IOException {
        List<FileChannel> locks = new ArrayList<>();
        try {
            for (Place directory : directories) {
                locks.add(DataFolder.acquire(paths.resolve(directory)));
            }
        } catch (IOException | DataFolderException e) {
            DataFolder.closeAll(locks);
            throw e;
        }
        return () -> DataFolder.closeAll(locks);
    }
}
