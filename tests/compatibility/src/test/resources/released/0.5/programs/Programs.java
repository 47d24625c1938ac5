public class Programs {
    public static void main(String[] args) {
        try {
            guides.Members.main(args);
            guides.Spread.main(args);
            jobs.Changes.main(args);
            replay.Replays.main(args);
        } catch (Throwable t) {
            t.printStackTrace();
            System.exit(1);
        }
    }
}
