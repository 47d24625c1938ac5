package guides;

// block typed-commands-1
