package guides;

// block typed-commands-4
