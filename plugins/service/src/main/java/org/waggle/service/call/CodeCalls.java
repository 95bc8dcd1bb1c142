package org.waggle.service.call;

import org.waggle.common.storage.FileBundle;
import org.waggle.executor.call.python.FileReferences;
import org.waggle.executor.call.python.PythonCode;
import org.waggle.executor.call.python.PythonProcess;

/** Python code: Waggle's worker, and the user's own, which a Spark Connect client uploads. */
record CodeCalls(Caller caller) {
    /** Where an upload goes, the interpreter that runs it by default, and the limits on its data files. */
    record Destination(String folder, String python, long maxBytes, int maxFiles) {}

    /** Returns a JSON object with the sources of {@code waggle_worker}. */
    String worker() {
        return PythonProcess.modules();
    }

    FileReferences references(String file, String code) {
        return FileReferences.of(file, code);
    }

    Destination destination() {
        return new Destination(
                caller.service().reserveUpload(0), PythonCode.ownPython(), FileBundle.MAX_BYTES, FileBundle.MAX_FILES);
    }
}
