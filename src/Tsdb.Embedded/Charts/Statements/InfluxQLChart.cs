using Tsdb.Embedded.Charts.Macros;
using Tsdb.Embedded.Charts.Points;
using Tsdb.Embedded.Charts.Requests;
using Tsdb.InfluxQL;
using Tsdb.InfluxQL.Analysis;
using Tsdb.InfluxQL.Syntax.Tree;
using Tsdb.Model.Schema;
using Tsdb.Sql.Types;
using Tsdb.Tables.Values;

namespace Tsdb.Embedded.Charts.Statements;

/// <summary>Computes the chart of statements in InfluxQL. Single use.</summary>
internal sealed class InfluxQLChart(ChartContext context, ChartRequest request)
{
    // The web UI recognizes this refusal by its text.
    private const string ChangeRefusal = "Nothing was run, because a statement would change something. Send it to /query.";
    private const int RowsForCadence = 100;

    private static readonly string[] FigureFunctions = ["count", "sum", "min", "max", "first", "last"];

    private readonly Dictionary<int, SelectPlan> _plans = [];
    private readonly List<string> _warnings = [];

    private (string Text, bool UsesRange) Expanded => field.Text is not null ? field
        : field = InfluxQLText.WithMacros(InfluxQLText.WithVariables(request.Query, new Substitution(request.Variables)), request.Period, bindsInterval: true);

    private IReadOnlyList<Statement> Statements => field ??= Parse();

    public Chart Compute()
    {
        var collector = new RowCollector(context, request, Expanded.UsesRange);
        Chart chart = collector.Collect(Read(), () => Statements.OfType<SelectStatement>().All(StoresDates));
        ILookup<int, ChartSeries> series = collector.Statements.Zip(chart.Series).ToLookup(one => one.First, one => one.Second);
        ILookup<string, string> titles = _plans.Values.SelectMany(plan => plan.Columns, (plan, column) => (column.Name, Title: TitleOf(plan, column)))
            .ToLookup(one => one.Name, one => one.Title);
        return chart with
        {
            Series = [.. series.SelectMany(own => OfStoredRows([.. own], (SelectStatement)Statements[own.Key], _plans[own.Key]))],
            IsPerStep = _plans.Any(one => HasAutomaticInterval((SelectStatement)Statements[one.Key]) && one.Value.Columns.Any(column => IsSum(column.Value))),
            IsFiltered = _plans.Values.Any(IsFiltered),
            Titles = [.. chart.Columns.Select(name => titles[name].FirstOrDefault(name))],
            Warnings = [.. _warnings.Distinct(), .. chart.Warnings],
        };
    }

    /// <summary>Runs the statements.</summary>
    public IEnumerable<ResultPiece> Read() => Read(Statements, _plans);

    private static DurationLiteral? IntervalOf(SelectStatement select) =>
        select.Dimensions.OfType<FunctionCall>().FirstOrDefault()?.Arguments is [DurationLiteral length, ..] ? length : null;

    private static bool HasAutomaticInterval(SelectStatement select) => IntervalOf(select) is { IsParameter: true };

    private static bool IsFiltered(SelectPlan plan) => plan.Series != default || plan.SortColumn is not null || plan.Subqueries.Any(IsFiltered)
        || plan.Condition?.Walk().Any(part => part is Variable { Role: not VariableRole.Tag }) == true;

    private static bool IsSum(Expression value) => value switch
    {
        FunctionCall { Name: "sum" or "count" or "integral" } => true,
        FunctionCall { Name: "round" or "abs", Arguments: [var inner, ..] } => IsSum(inner),
        Binary { Operator: BinaryOperator.Divide } quotient => quotient.Right is Literal && IsSum(quotient.Left),
        Binary both => IsSum(both.Left) || IsSum(both.Right),
        _ => false,
    };

    private static string TitleOf(SelectPlan plan, Column column)
    {
        (string function, string name) = column.Value is FunctionCall { Arguments: [Variable field] } call && call.Name == column.Name
            ? (call.Name is "mean" or "last" ? "" : $"{call.Name} of ", field.Name)
            : ("", column.Name);
        return function + (plan.Measurements is not [var only] ? name : name == "value" ? only.Name : $"{only.Name} {name}");
    }

    // A planned variable has a type even without a cast.
    private static Variable AsWritten(Variable field) => field with { Type = field.IsInferred ? FieldType.None : field.Type, IsInferred = false };

    private static SelectStatement OfWholeRange(SelectStatement select, IEnumerable<Expression> fields) => select with
    {
        Fields = [.. fields.Select((field, i) => new SelectField(field, MacroValues.Count(i)))],
        Dimensions = [.. select.Dimensions.Where(dimension => dimension is not FunctionCall)],
        Fill = default,
        Order = null,
    };

    private static SelectStatement NewestOf(SelectStatement select, Expression field) =>
        OfWholeRange(select, [field]) with { Order = new Ordering(null, IsDescending: true), Rows = new Page(RowsForCadence, 0), Series = default };

    private static string KeyOf(ChartSeries series, string? column) => $"{column}\0{series.Measurement}\0{string.Join('\0', series.Labels)}";

    private static ResultShape ShapeOf(int statement, InfluxSeries table, NodaTime.DateTimeZone? zone)
    {
        ResultColumn[] columns = [.. table.Columns.Select((name, i) => new ResultColumn(name, i))];
        if (table.Plan is not { } plan)
        {
            return new ResultShape(statement, columns);
        }

        columns[0] = columns[0] with { Type = new SqlType(SqlKind.Timestamp, zone) };
        for (int i = 1; i < columns.Length; i++)
        {
            Column planned = plan.Columns[i - 1];
            columns[i] = columns[i] with { IsNumeric = planned.Type is not (FieldType.Text or FieldType.Bool), AddsUp = IsSum(planned.Value) };
        }

        return new ResultShape(statement, columns)
        {
            Time = columns[0],
            Values = columns[1..],
            EndOfBin = plan is { Windows: { } windows, Calls: [_, ..] } && !plan.Calls.Any(call => call.Plan.IsRanking) ? at => windows.Of(at).EndNs : null,
            HasStoredTimes = plan is { Calls: [], Subqueries: [] },
        };
    }

    private IReadOnlyList<Statement> Parse()
    {
        BoundValue interval = new BoundDuration(request.Period.TextOf(MacroValues.Interval)!);
        InfluxScript script = context.Database.Open.InfluxQL.Parse(Expanded.Text, name => name == MacroValues.Interval ? interval : null, null, context.Stop);
        return (script.Access & ~InfluxAccess.Read) != 0 ? throw new StatementException(ChangeRefusal) : [.. script.Statements.Select(InZone)];
    }

    // Days and months are those of the chart's zone, unless the statement names one.
    private Statement InZone(Statement statement) =>
        statement is SelectStatement { Zone: null } select && IntervalOf(select) is { } length && request.ZoneOfBins(length.Nanoseconds) is { } zone
        && select.Dimensions.OfType<FunctionCall>().First().Arguments.Count == 1 && !StoresDates(select)
            ? select with { Zone = zone }
            : statement;

    private bool StoresDates(SelectStatement select) => select.Sources is [SubquerySource inner, ..]
        ? StoresDates(inner.Statement)
        : select.Fields.SelectMany(field => field.Value.Walk())
            .FirstOrDefault(part => part is Variable { IsTime: false } or Wildcard or RegexLiteral) is { } read
            && Run(NewestOf(select with { Dimensions = [] }, read) with { Fields = [new SelectField(read, null)] }, request.Limit).AreDates == true;

    // An aggregate has the time of its bin, and fill invents rows. So the age of a value, and the figures behind means, are read from the stored rows.
    private ChartSeries[] OfStoredRows(ChartSeries[] all, SelectStatement select, SelectPlan plan)
    {
        if (plan is not { Calls: [_, ..], Subqueries: [], Rows: (0, 0), Series: (0, 0) } || request.Form > ChartForm.Figures)
        {
            return all;
        }

        foreach (Column column in plan.Columns)
        {
            if (!request.KeepsBins && HasAutomaticInterval(select) && column.Value is FunctionCall { Name: "mean", Arguments: [Variable field] })
            {
                Variable summed = field.Type == FieldType.Float64 ? AsWritten(field) : AsWritten(field) with { Type = FieldType.Float64 }; // integers overflow
                Dictionary<string, ChartSeries> found = Find(
                    OfWholeRange(select, FigureFunctions.Select(name => new FunctionCall(name, [name == "sum" ? summed : AsWritten(field)]))));
                Change(column, one => Enumerable.Range(0, FigureFunctions.Length).Select(i => found.GetValueOrDefault(KeyOf(one, MacroValues.Count(i))))
                    .Select(figure => figure?.Figures.Last).OfType<double>().ToArray() is [var count, var sum, var min, var max, var first, var last]
                    ? one with { IsOfSamples = true, Figures = new() { Count = (long)count, Sum = sum, Min = min, Max = max, First = first, Last = last } }
                    : one);
            }

            if (request.WantsLatest && column.Value.Walk().OfType<FunctionCall>().FirstOrDefault(call => call.Arguments is [Variable, ..]) is { } aggregate
                && (plan.Windows is not null || aggregate.Name == "last" || request.WantsAges))
            {
                Dictionary<string, ChartSeries> found = Find(NewestOf(select, AsWritten((Variable)aggregate.Arguments[0])));
                Change(column, one => found.GetValueOrDefault(KeyOf(one, "0")) is { } rows
                    ? one with { Latest = rows.Latest, CadenceNs = rows.CadenceNs }
                    : one);
            }
        }

        return all;

        void Change(Column column, Func<ChartSeries, ChartSeries> change) => all = Array.ConvertAll(all, one => one.Column == column.Name ? change(one) : one);

        Dictionary<string, ChartSeries> Find(SelectStatement statement) =>
            Run(statement, int.CreateSaturating((long)request.Limit * statement.Fields.Count)).Series.ToDictionary(one => KeyOf(one, one.Column));
    }

    private Chart Run(SelectStatement statement, int limit)
    {
        ChartRequest own = request with { Form = ChartForm.Figures, Reduction = Reduction.Last, Limit = limit, SkipsPartialBins = false };
        return new RowCollector(context, own, usesRange: true).Collect(Read([statement], []), () => false);
    }

    private IEnumerable<ResultPiece> Read(IReadOnlyList<Statement> statements, Dictionary<int, SelectPlan> plans)
    {
        var parameters = new InfluxQueryParameters
        {
            Database = request.Database,
            Running = context.Running,
            Memory = context.Parameters.Memory,
            Progress = context.Parameters.Progress,
            AllowsPartial = context.Parameters.AllowsPartial,
            GiveWay = context.Parameters.GiveWay,
            CallHelper = context.Parameters.CallHelper,
        };
        ResultShape? shape = null;
        foreach ((int id, InfluxStatementResult result, _) in context.Database.Open.InfluxQL.Stream(new InfluxScript(statements), parameters, context.Stop))
        {
            _warnings.AddRange(result.Exception is { } error ? throw error : result.Warnings);
            foreach (InfluxSeries table in result is { Series: [], Shape: { } empty } ? [empty] : result.Series)
            {
                shape = shape?.Statement == id && table.Plan is not null ? shape : ShapeOf(id, table, result.Zone);
                if (table.Plan is { } plan)
                {
                    plans[id] = plan;
                }

                var cells = Enumerable.Range(0, table.Columns.Count).Select(i => table.HasTime && i == 0 ? table.TimeColumn : table.ColumnOf(i));
                yield return new ResultPiece(shape, table.RowCount == 0 ? [] : [.. cells], table.RowCount)
                {
                    Name = table.Name ?? "",
                    Tags = table.Tags,
                    Continues = table.Continues,
                };
            }
        }
    }
}
