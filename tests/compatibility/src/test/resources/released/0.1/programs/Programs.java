public class Programs {
    public static void main(String[] args) {
        try {
            readme.Run.main(args);
            started.Run.main(args);
            locks.Run.main(args);
            bank.Run.main(args);
            styles.Run.main(args);
            agreement.Run.main(args);
        } catch (Throwable t) {
            t.printStackTrace();
            System.exit(1);
        }
    }
}
