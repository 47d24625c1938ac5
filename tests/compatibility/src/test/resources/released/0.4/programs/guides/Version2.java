package guides;

// block change-your-application-10
