package guides;

// block state-on-disk-3
