package guides;

// block typed-commands-3
