public class Programs {
    public static void main(String[] args) {
        try {
            guides.Typed.main(args);
            guides.OnDisk.main(args);
            guides.Effects.main(args);
            guides.Spread.main(args);
            jobs.Changes.main(args);
            io.consenso.examples.spring.Application.main(args);
        } catch (Throwable t) {
            t.printStackTrace();
            System.exit(1);
        }
    }
}
