namespace Tsdb.Differential.Tests.Generating;

/// <summary>Generates binary operations.</summary>
internal sealed class BinaryGrammar(Random random, Usage usage, SelectorGrammar selectors, VectorGrammar vectors)
{
    /// <summary>Generates an operation whose result has the given labels.</summary>
    public string OfLabels(string[] labels, int depth) => random.Next(8) switch
    {
        0 => $"{vectors.OfLabels(labels, depth - 1)} {Operator()} {vectors.Scalar(depth)}",
        1 => $"{vectors.Scalar(depth)} {Operator()} {vectors.OfLabels(labels, depth - 1)}",
        2 or 3 => OneToOne(labels, depth),
        4 when labels.Length > 2 => ManyToOne(labels, depth),
        4 => $"{usage.Pick(Language.Aggregations[..8])} by ({string.Join(", ", labels.Select(VectorGrammar.Quoted))}) "
            + $"({ManyToOne(vectors.Wider(labels).Labels, depth)})",
        5 => SetOperation(labels, depth),
        6 => $"({vectors.Exact(labels)} {usage.Count("%")} {(random.Next(2) == 0 ? selectors.Number() : vectors.Exact(labels))})",
        _ => $"{vectors.OfLabels(labels, depth - 1)} {Operator()} {Matching(labels)}{vectors.OfLabels(labels, depth - 2)}",
    };

    /// <summary>An operation between two scalars.</summary>
    public string OfScalars(int depth)
    {
        string name = random.Next(2) == 0 ? usage.Pick(Language.Arithmetic) : $"{usage.Pick(Language.Comparisons)} {usage.Count("bool")}";
        return $"{vectors.Scalar(depth)} {name} {vectors.Scalar(depth)}";
    }

    private string OneToOne(string[] labels, int depth) =>
        $"{vectors.OfLabels(labels, depth - 1)} {Operator()} {(random.Next(2) == 0 ? Matching(labels) : "")}{vectors.OfLabels(labels, depth - 1)}";

    private string ManyToOne(string[] labels, int depth)
    {
        string[] shared = [.. labels.Intersect(["job", "instance"])];
        string many = vectors.OfLabels(labels, Math.Min(depth - 1, 1));
        string one = vectors.OfLabels(shared, depth - 1);
        string matching = random.Next(2) == 0
            ? $"{usage.Count("on")} ({string.Join(", ", shared)})"
            : $"{usage.Count("ignoring")} ({string.Join(", ", labels.Except(shared).Select(VectorGrammar.Quoted))})";
        string included = random.Next(4) == 0 ? " (absent)" : "";
        return random.Next(2) == 0
            ? $"{many} {Operator()} {matching} {usage.Count("group_left")}{included} {one}"
            : $"{one} {Operator()} {matching} {usage.Count("group_right")}{included} {many}";
    }

    private string SetOperation(string[] labels, int depth)
    {
        string name = usage.Pick(Language.SetOperators);
        string right = name == "unless" ? $"({vectors.OfLabels(labels, depth - 1)} > {selectors.Number()})" : vectors.OfLabels(labels, depth - 1);
        return $"({vectors.OfLabels(labels, depth - 1)}) {name} {(random.Next(2) == 0 ? Matching(labels) : "")}{right}";
    }

    private string Matching(string[] labels)
    {
        if (labels.Length == 0)
        {
            return "";
        }

        return random.Next(2) == 0
            ? $"{usage.Count("on")} ({string.Join(", ", labels.Select(VectorGrammar.Quoted))}) "
            : $"{usage.Count("ignoring")} ({selectors.Choose(["absent", "absent, other", ""])}) ";
    }

    private string Operator()
    {
        if (random.Next(3) != 0)
        {
            return usage.Pick(Language.SmoothArithmetic);
        }

        string name = usage.Pick(Language.Comparisons);
        return name == "==" || random.Next(2) == 0 ? $"{name} {usage.Count("bool")}" : name;
    }
}
