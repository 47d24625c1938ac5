package guides;

// block README-1
