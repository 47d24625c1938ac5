package guides;

// block wrappers-1
