using Tsdb.Model.Labels;
using Tsdb.Query.Syntax;
using Tsdb.Query.Syntax.Tree;
using Tsdb.Rules.Evaluation;
using Tsdb.Testing.Files;

namespace Tsdb.Rules.Tests.Scheduling;

/// <summary>The label <c>tsdb_owner</c> is stored, and hashes the formatted expression: docs/formats/state-records.md#rule-state.</summary>
public sealed class AlertOwnerTests
{
    // Each line has an expression, its formatted text and the hash.
    private static readonly string[][] Golden =
    [
        .. File.ReadLines(Path.Combine(RepositoryPaths.Root, "tests", "Tsdb.Rules.Tests", "Scheduling", "alert-owners-1.tsv")).Select(line => line.Split('\t')),
    ];

    [Test]
    public void OwnerOf_EachExpression_IsAsInTheGoldenFile()
    {
        IEnumerable<string> actual =
            from line in Golden
            let rules = RuleGroups.Parse($"groups: [{{name: g, rules: [{{alert: A, expr: '{line[0].Replace("'", "''", StringComparison.Ordinal)}'}}]}}]")
            let rule = rules.Groups[0].Rules[0]
            select $"{line[0]}\t{rule.Query}\t{AlertSeries.OwnerOf(LabelSet.Of(("alertname", "A")), rule, rules.Groups[0])}";

        Assert.That(
            actual, Is.EqualTo(Golden.Select(line => string.Join('\t', line))), "Another hash orphans undelivered resolutions, so it needs a new version.");
    }

    [Test]
    public void GoldenFile_HasEveryKindOfNodeAndOperator()
    {
        Type[] syntax = [.. typeof(Expression).Assembly.GetExportedTypes().Where(type => type.Namespace == typeof(Expression).Namespace)];
        IEnumerable<object> nodes = syntax.Where(type => type is { IsClass: true, IsAbstract: false });
        IEnumerable<object> operators = syntax.Where(type => type.IsEnum && type != typeof(ValueKind)).Append(typeof(Model.Matching.MatchType))
            .SelectMany(type => Enum.GetValues(type).Cast<object>());

        Assert.That(nodes.Concat(operators).Except(Golden.SelectMany(line => KindsIn(PromQlParser.Parse(line[0])))), Is.Empty);
    }

    // Returns the types of all nodes below one, and the values of their enums.
    private static IEnumerable<object> KindsIn(object? node) => node switch
    {
        Enum => [node],
        Model.Matching.LabelMatcher matcher => [matcher.Type],
        System.Collections.IEnumerable items and not string => items.Cast<object>().SelectMany(KindsIn),
        not null when node.GetType().Namespace == typeof(Expression).Namespace => node.GetType().GetProperties()
            .Where(property => !property.GetMethod!.IsStatic).SelectMany(property => KindsIn(property.GetValue(node))).Append(node.GetType()),
        _ => [],
    };
}
