package io.ratiskv.protocol.tls;

import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The content of the certificate files at one moment.
 *
 * @param names the name of each file in messages
 * @param revocationLists the files that contain only revocation lists, by their names in messages
 * @param whole whether the files are known to belong together; Kubernetes replaces all files of a volume atomically,
 *     through one link
 */
record FilesContent(
        Function<CertificateFile, String> names,
        Map<CertificateFile, byte[]> files,
        Map<String, byte[]> revocationLists,
        boolean whole) {
    /** Enough for a revocation list of about 200,000 entries. */
    private static final int FILE_BYTES_MAX = 8 * 1024 * 1024;

    private static final String KUBERNETES_LINK = "..data";
    private static final int TRIES = 5;

    /** @param place a directory; or a single file, with the authorities that sign members */
    static FilesContent read(Path place) throws BadCertificatesException {
        try {
            byte[] authorities = Files.isRegularFile(place) ? bytes(place) : null;
            if (authorities != null) {
                return new FilesContent(
                        file -> place.toString(), Map.of(CertificateFile.MEMBERS_CA, authorities), Map.of(), false);
            }
            if (!Files.isDirectory(place)) {
                throw new BadCertificatesException(place + " does not exist");
            }
            Path link = place.resolve(KUBERNETES_LINK);
            return Files.exists(link) ? linked(place, link) : of(place, place, false);
        } catch (BadCertificatesException e) {
            throw e;
        } catch (IOException e) {
            throw new BadCertificatesException(place + " cannot be read: " + reason(e), e);
        }
    }

    /** The old files are deleted once the link leads elsewhere: some may have been missing by then. */
    private static FilesContent linked(Path directory, Path link) throws IOException {
        for (int i = 0; i < TRIES; i++) {
            Path target = link.toRealPath();
            FilesContent content = of(directory, target, true);
            if (link.toRealPath().equals(target)) {
                return content;
            }
        }
        throw new BadCertificatesException(directory + " is replaced all the time");
    }

    private static FilesContent of(Path named, Path directory, boolean whole) throws IOException {
        Map<CertificateFile, byte[]> files = new EnumMap<>(CertificateFile.class);
        for (CertificateFile file : CertificateFile.values()) {
            Path path = directory.resolve(file.fileName());
            byte[] content = Files.exists(path) ? bytes(path) : null;
            if (content != null) {
                files.put(file, content);
            }
        }
        return new FilesContent(
                file -> named.resolve(file.fileName()).toString(), files, revocationLists(named, directory), whole);
    }

    private static Map<String, byte[]> revocationLists(Path named, Path directory) throws IOException {
        Map<String, byte[]> lists = new TreeMap<>();
        try (DirectoryStream<Path> paths = Files.newDirectoryStream(directory, PemFiles::isRevocationList)) {
            for (Path path : paths) {
                lists.put(named.resolve(String.valueOf(path.getFileName())).toString(), contentOf(path));
            }
        } catch (NoSuchFileException replacedMeanwhile) {
            return Map.of();
        } catch (DirectoryIteratorException e) {
            throw new IOException(e.getMessage(), e);
        }
        return lists;
    }

    static byte[] contentOf(Path file) throws BadCertificatesException {
        byte[] content = bytes(file);
        if (content == null) {
            throw new BadCertificatesException(file + " does not exist");
        }
        return content;
    }

    /** Null: it is gone meanwhile. */
    private static byte @Nullable [] bytes(Path file) throws BadCertificatesException {
        try {
            if (Files.size(file) > FILE_BYTES_MAX) {
                throw new BadCertificatesException(file + " has more than " + FILE_BYTES_MAX + " bytes");
            }
            return Files.readAllBytes(file);
        } catch (NoSuchFileException gone) {
            return null;
        } catch (BadCertificatesException e) {
            throw e;
        } catch (IOException e) {
            throw new BadCertificatesException(file + " cannot be read: " + reason(e), e);
        }
    }

    private static String reason(IOException e) {
        return e instanceof AccessDeniedException ? "permission denied" : e.toString();
    }

    boolean sameAs(@Nullable FilesContent other) {
        return other != null && same(files, other.files) && same(revocationLists, other.revocationLists);
    }

    private static <K> boolean same(Map<K, byte[]> one, Map<K, byte[]> other) {
        return one.keySet().equals(other.keySet())
                && one.entrySet().stream().allMatch(file -> Arrays.equals(file.getValue(), other.get(file.getKey())));
    }

    boolean has(CertificateFile file) {
        return files.containsKey(file);
    }

    /** As messages name it. */
    String nameOf(CertificateFile file) {
        return names.apply(file);
    }

    PemFiles parse(CertificateFile file) throws BadCertificatesException {
        byte[] bytes = files.get(file);
        if (bytes == null) {
            throw new BadCertificatesException(nameOf(file) + " does not exist");
        }
        return new PemFiles(nameOf(file), bytes);
    }
}
