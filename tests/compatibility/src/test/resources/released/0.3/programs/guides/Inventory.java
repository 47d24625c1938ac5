package guides;

// block state-on-disk-1
