using System.Collections.Concurrent;
using Tsdb.Metamorphic.Tests.Deployments;

namespace Tsdb.Metamorphic.Tests;

/// <summary>Counts what the histories of this process have covered. Safe for concurrent use.</summary>
internal static class Coverage
{
    private static readonly ConcurrentDictionary<(string, string), bool> Pairs = [];
    private static readonly ConcurrentDictionary<string, int> Counts = [];

    /// <summary>The share of the plain deployment's answers that had rows.</summary>
    public static double ShareWithRows => CountOf("answers with rows") / (double)Counts.Where(IsOfAnswers).Sum(count => count.Value);

    public static void Count(string what) => Counts.AddOrUpdate(what, 1, (_, count) => count + 1);

    public static void CountAnswer(string[] rows) => Count(rows switch
    {
        [] => "answers without rows",
        [var only] when only.StartsWith("error: ", StringComparison.Ordinal) => "answers that are refusals",
        _ => "answers with rows",
    });

    /// <summary>Records a history that has run to its end.</summary>
    public static void Add(History history)
    {
        Count($"histories of the layout {history.Layout}");
        foreach (string operation in history.Steps.SelectMany(step => step.Features.Take(1)))
        {
            Count($"steps of {operation}");
        }

        foreach ((string, string) pair in PairsOf(history.Features))
        {
            Pairs[pair] = true;
        }
    }

    public static string Report()
    {
        (string First, string Second)[] possible = [.. Enum.GetValues<Layout>().SelectMany(layout => PairsOf(FeaturesOf(layout))).Distinct()];
        (string First, string Second)[] open = [.. possible.Where(pair => !Pairs.ContainsKey(pair))];
        return string.Concat(Counts.OrderBy(count => count.Key, StringComparer.Ordinal).Select(count => $"{count.Value,8} {count.Key}\n"))
            + $"Of {possible.Length} pairs of features, {open.Length} were never in one history.\n"
            + string.Concat(open.GroupBy(pair => pair.First, pair => pair.Second).Select(others => $"  {others.Key}: {string.Join(", ", others)}\n"));
    }

    private static int CountOf(string what) => Counts.GetValueOrDefault(what);

    private static bool IsOfAnswers(KeyValuePair<string, int> count) => count.Key.StartsWith("answers", StringComparison.Ordinal);

    private static IEnumerable<string> FeaturesOf(Layout layout) => Operation.All.Where(operation => operation.Fits(layout)).Select(own => own.Name)
        .Concat([$"{layout}", History.Databases, History.Policies, History.Packs]).Concat(History.CanStartFromRelease(layout) ? [History.Release] : []);

    private static IEnumerable<(string, string)> PairsOf(IEnumerable<string> features)
    {
        string[] sorted = [.. features.Order(StringComparer.Ordinal)];
        return sorted.SelectMany((first, index) => sorted.Skip(index + 1).Select(second => (first, second)));
    }
}
