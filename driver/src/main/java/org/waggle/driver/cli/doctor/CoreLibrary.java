package org.waggle.driver.cli.doctor;

import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import org.apache.spark.SparkEnv;
import org.apache.spark.io.CompressionCodec;
import org.apache.spark.io.SnappyCompressionCodec;
import org.apache.spark.io.ZStdCompressionCodec;
import org.waggle.common.spi.NativeDependency;
import org.waggle.executor.text.tokenizer.NativeTokenizers;

/** The native libraries that any recipe may need besides libtorch: the tokenizers, and Parquet's codecs. */
enum CoreLibrary implements NativeDependency {
    TOKENIZERS,
    ZSTD,
    SNAPPY;

    @Override
    public void load() {
        switch (this) {
            case TOKENIZERS -> NativeTokenizers.load();
            case ZSTD -> compress(new ZStdCompressionCodec(SparkEnv.get().conf()));
            case SNAPPY -> compress(new SnappyCompressionCodec(SparkEnv.get().conf()));
        }
    }

    private static void compress(CompressionCodec codec) {
        try (OutputStream compressed = codec.compressedOutputStream(OutputStream.nullOutputStream())) {
            compressed.write(0);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
