public class Programs {
    public static void main(String[] args) {
        try {
            guides.States.main(args);
            guides.Members.main(args);
            guides.Services.main(args);
            io.consenso.examples.spring.Application.main(args);
        } catch (Throwable t) {
            t.printStackTrace();
            System.exit(1);
        }
    }
}
