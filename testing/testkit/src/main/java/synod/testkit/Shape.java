package synod.testkit;

import java.util.ArrayList;
import java.util.List;

/**
 * Servers that a test runs against.
 *
 * @param product the server product
 * @param size the number of servers: 1 is a standalone server, more are an ensemble
 */
public record Shape(Product product, int size) {
    /** Returns one server of each tested product. */
    public static List<Shape> standalone() {
        return of(1);
    }

    /** Returns three servers of each tested product. */
    public static List<Shape> ensembles() {
        return of(3);
    }

    /** Returns one and three servers of each tested product. */
    public static List<Shape> all() {
        return of(1, 3);
    }

    private static List<Shape> of(int... sizes) {
        List<Shape> shapes = new ArrayList<>();
        for (Product product : Product.tested()) {
            for (int size : sizes) {
                shapes.add(new Shape(product, size));
            }
        }
        return shapes;
    }

    @Override
    public String toString() {
        return product + " x " + size;
    }
}
