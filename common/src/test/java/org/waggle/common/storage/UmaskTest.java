package org.waggle.common.storage;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.ObjectInputStream;
import java.io.ObjectOutputStream;
import java.nio.file.Files;
import org.apache.hadoop.conf.Configuration;
import org.apache.hadoop.fs.Path;
import org.apache.hadoop.fs.permission.FsPermission;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.waggle.common.checkpoint.RunFolder;
import org.waggle.common.recipe.yaml.RecipeSecrets;

class UmaskTest {
    @TempDir
    private java.nio.file.Path folder;

    @ParameterizedTest
    @CsvSource({"077, 600, 700", "027, 640, 750", "022, 644, 755", "002, 664, 775"})
    void everyWayOfWritingFollowsTheUmask(String umask, String ofFiles, String ofFolders) throws IOException {
        Storage storage = new Storage(ofUser(umask));

        storage.replace(path("a/b/replaced"), new byte[1]);
        storage.create(path("a/created")).close();
        storage.putOnce(path("a/once"), new byte[1]);
        storage.makeFolder(path("c/d"));
        storage.copy(path("a"), path("copy"));

        assertThat(new String[] {"a/b/replaced", "a/created", "a/once", "copy/b/replaced"})
                .allSatisfy(name -> assertThat(mode(name)).isEqualTo(ofFiles));
        assertThat(new String[] {"a", "a/b", "c", "c/d", "copy", "copy/b"})
                .allSatisfy(name -> assertThat(mode(name)).isEqualTo(ofFolders));
    }

    @Test
    void theUmaskOfTheProcessIsThatOfItsOwnFiles() throws IOException {
        Files.createFile(folder.resolve("own"));

        new Storage(new Configuration()).replace(path("stored"), new byte[0]);

        assertThat(mode("stored")).isEqualTo(mode("own"));
    }

    @ParameterizedTest
    @CsvSource({
        "077,     , , 077, 077",
        "002,     , , 002, 022",
        "077, 022,  , 022, 022",
        "077, 022, core-site.xml, 077, 022",
        "022, 007, core-site.xml, 007, 007"
    })
    void hadoopsSettingWinsUnlessTheClusterMadeItAndTheDiskIsLocal(
            String user, String set, String source, String local, String remote) throws Exception {
        Configuration hadoop = ofUser(user);
        if (set != null) {
            hadoop.set(FsPermission.UMASK_LABEL, set, source);
        }
        UmaskSettings expected = new UmaskSettings(Umask.parse(local), Umask.parse(remote));

        assertThat(UmaskSettings.of(hadoop)).isEqualTo(expected);
        assertThat(UmaskSettings.of(onExecutor(hadoop).configuration())).isEqualTo(expected);
        assertThat(hadoop.get(FsPermission.UMASK_LABEL)).isEqualTo(set == null ? "022" : set);
    }

    @ParameterizedTest
    @CsvSource({"002, 022, 002", "022, 077, 077", "002, 027, 007", "077, 022, 077"})
    void aClientShutsOutOnlyThoseWhoMayNotReadItsFiles(String server, String client, String expected)
            throws IOException, ClassNotFoundException {
        Configuration hadoop = ofUser(server);
        hadoop.set(UmaskSettings.OF_CLIENT, Umask.parse(client).ofReaders().toString());

        assertThat(UmaskSettings.of(onExecutor(hadoop).configuration()).local()).hasToString(expected);
    }

    @Test
    void aGroupsFolderKeepsPassingItsGroupOn() throws IOException {
        Files.setAttribute(folder, "unix:mode", 02775);
        Files.createDirectory(folder.resolve("own"));

        new Storage(ofUser("002")).makeFolder(path("a/b"));

        assertThat(Umask.mode(folder.resolve("a/b"))).isEqualTo(Umask.mode(folder.resolve("own")) | 0775);
    }

    @Test
    void temporaryFilesArePrivateButTheirCopiesFollowTheUmask() throws IOException {
        Storage storage = new Storage(ofUser("000"));

        storage.replace(path("above/.waggle-transfer-1/model/file"), new byte[1]);
        storage.copy(path("above/.waggle-transfer-1/model"), path("kept"));

        assertThat(mode("above")).isEqualTo("777");
        assertThat(mode("above/.waggle-transfer-1")).isEqualTo("700");
        assertThat(mode("above/.waggle-transfer-1/model/file")).isEqualTo("600");
        assertThat(mode("kept/file")).isEqualTo("666");
    }

    @Test
    void codeAndARecipeWithASecretArePrivateAlsoInACopy() throws IOException {
        Storage storage = new Storage(ofUser("000"));
        RunFolder run = new RunFolder(path("run"));

        run.writeRecipe(storage, "rewards: {judge: {api-key: hunter2}}");
        run.writeCode(storage, new Path(run.code(), "replaced/a.zip"), new byte[1]);
        storage.copy(run.root(), path("copy"));

        for (String root : new String[] {"run", "copy"}) {
            assertThat(mode(root)).isEqualTo("777");
            assertThat(mode(root + "/recipe.yaml")).isEqualTo("600");
            assertThat(mode(root + "/reward-code")).isEqualTo("700");
            assertThat(mode(root + "/reward-code/replaced/a.zip")).isEqualTo("600");
            assertThat(mode(root + "/.redacted-recipe.yaml")).isEqualTo("666");
        }
        assertThat(folder.resolve("run/.redacted-recipe.yaml"))
                .content(UTF_8)
                .contains("api-key")
                .doesNotContain("hunter2");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "url: https://me:hunter2@host/v1",
                "steps: 1 # api-key: hunter2",
                "rewards.judge.token=hunter2",
                "rewards.judge={headers: {X-Team: hunter2}}",
                "{\"paramMap\": {\"recipe\": \"judge:\\n  headers:\\n    X-Team: hunter2\"}}",
                "{\"paramMap\": {\"settings\": [\"rewards.judge.token=hunter2\"]}}"
            })
    void findsASecretWhereverItIsWritten(String text) {
        assertThat(RecipeSecrets.holdsSecret(text)).isTrue();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "headers: {Authorization: 'Bearer ${KEY}'}",
                "api-key: ${KEY}",
                "rewards.judge.api-key=${KEY}",
                "rewards.judge.headers.Authorization=Bearer ${KEY}",
                "rewards: {answer-key: {type: exact-match}}",
                "prompt: 'Answer: 1 + 1 = {'",
                "phases.rl.steps=3"
            })
    void aReferenceOrAnOrdinaryValueIsNoSecret(String text) {
        assertThat(RecipeSecrets.holdsSecret(text)).isFalse();
    }

    private static Configuration ofUser(String umask) {
        Configuration hadoop = new Configuration();
        hadoop.set("waggle.umask", umask);
        return hadoop;
    }

    private static Storage onExecutor(Configuration hadoop) throws IOException, ClassNotFoundException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (ObjectOutputStream out = new ObjectOutputStream(bytes)) {
            out.writeObject(new SerializableStorage(hadoop));
        }
        try (ObjectInputStream in = new ObjectInputStream(new ByteArrayInputStream(bytes.toByteArray()))) {
            return ((SerializableStorage) in.readObject()).open();
        }
    }

    private Path path(String name) {
        return new Path("file:" + folder.resolve(name));
    }

    private String mode(String name) throws IOException {
        return Integer.toOctalString(Umask.mode(folder.resolve(name)));
    }
}
