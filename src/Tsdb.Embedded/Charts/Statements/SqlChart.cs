using Tsdb.Embedded.Charts.Macros;
using Tsdb.Embedded.Charts.Requests;
using Tsdb.Model.Schema;
using Tsdb.Query.Syntax;
using Tsdb.Sql;
using Tsdb.Sql.Binding;
using Tsdb.Sql.Syntax;
using Tsdb.Sql.Time;
using Tsdb.Sql.Types;

namespace Tsdb.Embedded.Charts.Statements;

/// <summary>Computes the chart of a query in SQL. Single use.</summary>
internal sealed class SqlChart(ChartContext context, ChartRequest request)
{
    private const int RowsForDates = 100;

    private static readonly string[] FigureFunctions = ["count", "sum", "min", "max", "selector_first", "selector_last"];

    private readonly List<int> _means = []; // the columns whose samples have figures, which follow the query's own columns
    private Chart _facts = new([]);
    private bool _hasAutomaticInterval;
    private bool _hasNewest; // a last column with the time of each group's newest row

    private SqlText InUtc => field ??= Expand(zone: null);

    // Days are those of the chart's zone, unless the rows are dates.
    private SqlText Text => field ??= request.ZoneOfBins(ChartRequest.ToNs(request.Period.StepMs)) is { } zone
        && Expand(zone) is var local && local.Text != InUtc.Text && !StoresDates() ? local : InUtc;

    public Chart Compute()
    {
        Chart chart = new RowCollector(context, request, Text.UsesRange).Collect(Read(), StoresDates);
        return chart with { IsPerStep = _facts.IsPerStep, IsFiltered = _facts.IsFiltered, Warnings = [.. _facts.Warnings, .. chart.Warnings] };
    }

    /// <summary>Runs the query.</summary>
    public IEnumerable<ResultPiece> Read()
    {
        using SqlCursor cursor = Open(
            Text, query => request.Form == ChartForm.Plan && query is not ExplainNode ? new ExplainNode(query.At, query) : Extend(query));
        ResultShape shape = ShapeOf(cursor);
        _facts = _facts with { IsFiltered = cursor.Lineage.IsFiltered, IsPerStep = _hasAutomaticInterval && shape.Values.Any(column => column.AddsUp) };
        yield return new ResultPiece(shape, [], 0);
        for (bool continues = false; cursor.MoveNext(); continues |= cursor.Current.Count > 0)
        {
            _facts = _facts with { Warnings = [.. cursor.Warnings, .. cursor.Hints] };
            yield return new ResultPiece(shape, cursor.Current.Columns, cursor.Current.Count) { Continues = continues };
        }

        _facts = _facts with { Warnings = [.. cursor.Warnings, .. cursor.Hints] };
    }

    private static IEnumerable<Node> PartsOf(Node node) => node.Parts().SelectMany(PartsOf).Prepend(node);

    // Returns the column of times that an expression divides by the automatic interval.
    private static NameNode? BinnedBy(Node value) =>
        value is FunctionNode { Arguments: [CastNode { Operand: ParameterNode { At.Text: MacroValues.Interval } }, var time, ..] }
            ? PartsOf(time).OfType<NameNode>().FirstOrDefault()
            : null;

    private static Node? MeanOf(Node value) => value switch
    {
        FunctionNode { Name: "locf" or "interpolate", Arguments: [var filled] } => MeanOf(filled),
        FunctionNode { Name: "avg" or "mean", IsPlain: true, Arguments: [NameNode field] } => field,
        FunctionNode
        {
            Name: "avg" or "mean", IsPlain: true, Arguments: [CastNode { Operand: NameNode field, Target: { Type.Kind: SqlKind.Float64, Scale: null } }],
        } =>
            field,
        _ => null,
    };

    private static bool IsTable(QueryNode? source) => source is TableNode or AliasNode { Query: TableNode };

    // Returns the query for the times of some stored rows; null if its table is not plain to see.
    private static SelectNode? TimesOf(QueryNode? query) => query switch
    {
        SelectNode select when IsTable(select.From) => new SelectNode(select.At, [new SelectItem(new NameNode(select.At, null, "time"))], select.From)
        {
            Where = select.Where,
            Limit = new LiteralNode(select.At, FieldValue.From((long)RowsForDates)),
        },
        SelectNode select => TimesOf(select.From),
        AliasNode alias => TimesOf(alias.Query),
        WithNode with => TimesOf(with.Definitions[0]),
        _ => null,
    };

    private SqlText Expand(NodaTime.DateTimeZone? zone) => SqlVariables.Expand(request.Query, new Substitution(request.Variables), request.Period, zone);

    // A plain mean over the automatic interval only draws the rows of a field. The same groups then yield the figures of those rows.
    private QueryNode Extend(QueryNode query)
    {
        if (request.WantsAges && query is SelectNode { GroupBy: not null, IsDistinct: false } groups && IsTable(groups.From))
        {
            _hasNewest = true;
            var newest = new FunctionNode(groups.At, [new NameNode(groups.At, null, "time")]) { Name = "max" };
            return groups with { Items = [.. groups.Items, new SelectItem(newest)] };
        }

        if (query is not SelectNode select || select.Items.Select(item => BinnedBy(item.Value)).OfType<NameNode>().FirstOrDefault() is not { } time)
        {
            return query;
        }

        _hasAutomaticInterval = true;
        if (request.KeepsBins || request.Form > ChartForm.Figures || !IsTable(select.From)
            || select is not { GroupBy: not null, Having: null, Qualify: null, IsDistinct: false, DistinctOn: null, Limit: null, Offset: null })
        {
            return query;
        }

        SelectItem[] items = select.Items;
        _means.AddRange(Enumerable.Range(0, items.Length).Where(i => MeanOf(items[i].Value) is not null));
        IEnumerable<SelectItem> figures =
            from i in _means
            let field = MeanOf(items[i].Value)!
            let numbers = new CastNode(field.At, field, new TypeName(SqlType.Float64)) // as the mean does, this leaves out the strings of a mixed field
            from name in FigureFunctions
            select new SelectItem(
                new FunctionNode(field.At, name.StartsWith("selector", StringComparison.Ordinal) ? [numbers, time] : [numbers]) { Name = name });
        return select with { Items = [.. select.Items, .. figures] };
    }

    private bool StoresDates()
    {
        bool isPlain = false;
        using SqlCursor cursor = Open(InUtc, query => (isPlain = TimesOf(query) is not null) ? TimesOf(query)! : query);
        bool? areDates = null;
        while (isPlain && areDates != false && cursor.MoveNext())
        {
            areDates = cursor.Current.Columns[0].Bits.ToArray().All(RowCollector.IsDate);
        }

        return areDates == true;
    }

    private SqlCursor Open(SqlText text, Func<QueryNode, QueryNode> rewrite)
    {
        var own = new SqlRequest
        {
            Database = request.Database ?? SchemaNames.DefaultDatabase,
            Values = text.ValueOf,
            Rewrite = rewrite,
            IsStreamed = true,
            BatchRows = context.Database.Options.InfluxQL.BatchRows,
            Memory = context.Parameters.Memory,
            Progress = context.Parameters.Progress,
            AllowsPartial = context.Parameters.AllowsPartial,
            GiveWay = context.Parameters.GiveWay,
            CallHelper = context.Parameters.CallHelper,
        };
        try
        {
            return context.Database.Open.Sql.Open(text.Text, own, context.Stop);
        }
        catch (QuerySyntaxException error)
        {
            throw text.Locate(error);
        }
    }

    private ResultShape ShapeOf(SqlCursor cursor)
    {
        (ResultLineage lineage, List<ResultColumn> columns, int index) = (cursor.Lineage, [], 0);
        foreach ((int i, SqlColumn column) in cursor.Columns.SkipLast(_hasNewest ? 1 : _means.Count * FigureFunctions.Length).Index())
        {
            bool isNumeric = !column.IsSelector && column.Type is { IsNumber: true } or { Kind: SqlKind.Duration };
            columns.Add(
                new ResultColumn(column.Name, index, column.Type) { IsSelector = column.IsSelector, IsNumeric = isNumeric, AddsUp = lineage.AddsUp(i) });
            index += column.IsSelector ? 2 : 1;
        }

        foreach ((int n, int i) in _means.Index())
        {
            columns[i] = columns[i] with { SampleFigures = index + (n * (FigureFunctions.Length + 2)) }; // each selector has a time too
        }

        ResultColumn[] times = [.. columns.Where(column => column is { IsSelector: false, Type.Kind: SqlKind.Timestamp or SqlKind.Date })];
        ResultColumn[] texts = [.. columns.Where(column => column is { IsSelector: false, Type.Kind: SqlKind.Text or SqlKind.Boolean })];
        ResultColumn? time = Array.Find(times, column => column.Name == "time") ?? times.FirstOrDefault();

        // Without numbers, a stat shows the other fields, or else the last column.
        ResultColumn[] values = columns.FindAll(column => column.IsNumeric) is [_, ..] numbers ? [.. numbers]
            : Array.FindAll(texts, column => RoleOf(column) != ColumnRole.Tag) is [_, ..] fields ? fields
            : [texts.LastOrDefault() ?? columns[^1]];
        Bins? bins = time is null ? null : lineage.BinsOf(columns.IndexOf(time));
        bool isDate = time?.Type!.Kind == SqlKind.Date;
        return new ResultShape(0, [.. columns])
        {
            IsSql = true,
            Time = time,
            Keys = [.. texts.Except(values)],
            Values = values,
            EndOfBin = bins is null ? null : (isDate ? bins with { Zone = null } : bins).Next,
            DateZone = isDate ? bins?.Zone : null,
            NewestIndex = _hasNewest ? index : null,
            HasStoredTimes = time is not null && RoleOf(time) == ColumnRole.Time,
        };

        ColumnRole RoleOf(ResultColumn column) => cursor.Columns[columns.IndexOf(column)].Role;
    }
}
