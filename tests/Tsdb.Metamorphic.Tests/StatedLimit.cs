using Tsdb.Metamorphic.Tests.Calls;
using Tsdb.Metamorphic.Tests.Deployments;
using Tsdb.Metamorphic.Tests.Steps;

namespace Tsdb.Metamorphic.Tests;

/// <summary>A sentence of the manual that allows a row to differ.</summary>
/// <param name="Page">Its page in <c>docs</c>.</param>
/// <param name="Sentence">Its text.</param>
/// <param name="Allows">Tests a row that only one deployment has.</param>
internal sealed record StatedLimit(string Page, string Sentence, Func<StatedLimit.Case, bool> Allows)
{
    public static IReadOnlyList<StatedLimit> All { get; } =
    [
        new("using/data-model.md", "With shard groups, this holds for each group.", own => own.Is(Layout.ShardGroups) && own.Difference.IsPartOfDeletion),
        new("using/export.md", "Only line protocol keeps the exact large integers of a field that has several types",
            own => own.IsImported("JSON") && own.IsOfMixedTypes),
        new("using/influxql.md", "If it had two of these in one hour, that whole hour counts as having both.",
            own => (own.IsImported("") || own.Is(Layout.ShardGroups)) && own.IsOfMixedTypes),
        new("operating/forwarding.md", "If a field has several numeric types within one hour, the target may read them as floats.",
            own => own.Is(Layout.Forwarded) && own.IsOfMixedTypes),
        new("operating/sites.md", "Sites that write the same table share the types and roles of its columns.",
            own => own.Is(Layout.Scope) && own.Follows("the neighbor") && own.IsOfMixedTypes),
        new("using/data-model.md", "Both fields would have the same metric name, so the later one gets the label `__field__`",
            own => own.Is(Layout.Scope) && own.Follows("the neighbor") && own.IsOfCollidingNames),
        new("operating/sites.md", "For a token with a label, a database, policy, table or column exists only while its site has data there.",
            own => own.Is(Layout.Scope) && (own.IsUnknownName || (!own.IsExtra && own.IsOfNames) || own.IsDeclaration)),
        new("using/databases.md", "The server cannot tell that metric from one that was written with `db=orders`, so it refuses the deletion.",
            own => own.Is(Layout.Scope) && own.Follows("the neighbor: POST /api/v1/write") && own.ExtraHas("may be an exporter's own")),
        new("operating/tiering.md",
            "For them and for the schema in an export, a tiered series with irregular times may count in a range between two of its samples.",
            own => own.Is(Layout.Tier) && (own.IsOfSeriesInRange || own.ExtraHas("may be an exporter's own"))),
    ];

    /// <summary>Returns the rows of the difference at the end of a history that no limit allows; null if there are none.</summary>
    public static Difference? Unexplained(History history, Difference difference)
    {
        Difference rest = difference with { Missing = Remaining(difference.Missing, areExtra: false), Extra = Remaining(difference.Extra, areExtra: true) };
        return rest is { Missing: [], Extra: [] } ? null : rest;

        string[] Remaining(string[] rows, bool areExtra) => [.. rows.Where(row => !IsAllowed(new Case(history, difference, row, areExtra)))];
    }

    private static bool IsAllowed(Case own)
    {
        if (All.FirstOrDefault(limit => limit.Allows(own)) is not { } limit)
        {
            return false;
        }

        Coverage.Count($"rows that {limit.Page} allows to differ: {limit.Sentence}");
        return true;
    }

    /// <summary>A row of the difference at the end of a history. It is extra if only the drawn deployment has it.</summary>
    internal sealed record Case(History History, Difference Difference, string Row, bool IsExtra)
    {
        public bool IsError => Row.StartsWith("error: ", StringComparison.Ordinal);

        /// <summary>True if it may have the field <c>v</c> of <c>mix</c>.</summary>
        public bool IsOfMixedTypes => Has(Row, "mix") || (Has(Difference.Step.Text, "FROM mix") && (Has(Query, "*") || Has(Query, " v") || Has(Query, "(v")));

        /// <summary>True if the drawn deployment refuses a name, to which the plain one may answer anything.</summary>
        public bool IsUnknownName => Difference.Step is not Change && ExtraHas("not found");

        public bool IsOfCollidingNames => Has(Row, "meter_x_kw") || Has(Row, "__field__");

        public bool IsOfNames => Has(Query, "SHOW ") || Has(Row, "tsdb_schema");

        public bool IsOfSeriesInRange => IsExtra && (Has(Query, "/api/v1/series") || Has(Row, "tsdb_schema")) && Has(Query, "&start=");

        public bool IsDeclaration => Rows.IsDeclaration(Row);

        private string Query => Difference.Step.Text.Split('\n')[0];

        public bool Is(Layout layout) => History.Layout == layout;

        public bool Follows(string startOfStep) => History.Steps.Any(step => step.Text.StartsWith(startOfStep, StringComparison.Ordinal));

        public bool IsImported(string format) => Follows($"export and import {format}") || Has(Query, $"copy as {format}");

        public bool ExtraHas(string text) => Difference.Extra is [var only] && Has(only, text);

        private static bool Has(string text, string part) => text.Contains(part, StringComparison.Ordinal);
    }
}
