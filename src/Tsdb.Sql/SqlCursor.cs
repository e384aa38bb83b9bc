using Tsdb.Query.Evaluation.Memory;
using Tsdb.Query.Syntax;
using Tsdb.Sql.Binding;
using Tsdb.Sql.Expressions;
using Tsdb.Sql.Operators;
using Tsdb.Sql.Plans;
using Tsdb.Sql.Scans;
using Tsdb.Sql.Syntax;
using Tsdb.Sql.Types;
using Tsdb.Tables.Storage;
using Tsdb.Tables.Values;

namespace Tsdb.Sql;

/// <summary>A running query. It computes each batch on the calling thread, which it blocks. Not thread-safe.</summary>
/// <param name="context">The query's context, whose budget and snapshot the cursor owns.</param>
/// <param name="deadline">The deadline of the query, which it owns too.</param>
/// <param name="isTimedPerBatch">True if the deadline restarts with each batch.</param>
internal sealed class SqlCursor(StatementContext context, Deadline deadline, bool isTimedPerBatch) : IDisposable
{
    private Func<IEnumerable<RowBatch>> _run = () => [];
    private IEnumerator<RowBatch>? _batches;
    private Relation _result = Relation.OneRow;
    private Action? _findOmissions;
    private bool _isDisposed;

    public IReadOnlyList<SqlColumn> Columns { get; private set; } = [];

    public ResultLineage Lineage => field ??= new(_result);

    /// <summary>The batch, which is valid until the next is taken.</summary>
    public RowBatch Current => _batches!.Current;

    /// <summary>The warnings so far.</summary>
    public IReadOnlyList<string> Warnings => [.. context.Notes.Warnings, .. context.Notes.Infos];

    /// <summary>The hints so far.</summary>
    public IReadOnlyList<string> Hints => context.Notes.Hints;

    /// <summary>The budget, to which a reader charges the rows that it keeps.</summary>
    public QueryBudget Budget => context.Budget;

    /// <summary>Parses and binds the query. Only <see cref="SqlEngine"/> calls this.</summary>
    public void Prepare(string text, BindingSession session, SqlRequest request) => Guard(() =>
    {
        if (request.RequiresDatabase)
        {
            session.Catalog.RequireDatabase();
        }

        QueryNode query = QueryGrammar.ParseText(text, session.Limits);
        Relation result = _result = Bind(request.Rewrite?.Invoke(query) ?? query, session, request);
        Columns = ColumnsOf(result);
        _run = () =>
        {
            Plan plan = session.Optimize(result.Plan);
            _findOmissions = () => SelectionsOf(plan).ForEach(selection => selection.FindOmissions(session.Context));
            return Executor.Run(plan, session.Context);
        };
    });

    /// <summary>Adds the hints about what the rest of the result leaves out. For a reader that cannot report them later; only the first call reads.</summary>
    public void FindOmissions()
    {
        if (_findOmissions is { } find)
        {
            _findOmissions = null;
            Guard(find);
        }
    }

    public bool MoveNext()
    {
        ObjectDisposedException.ThrowIf(_isDisposed, this);
        bool hasBatch = false;
        Guard(() => hasBatch = (_batches ??= _run().GetEnumerator()).MoveNext());
        if (!hasBatch)
        {
            context.Snapshot?.Dispose();
        }

        return hasBatch;
    }

    public void Dispose()
    {
        if (!_isDisposed)
        {
            _isDisposed = true;
            using (deadline)
            using (Budget)
            using (context.Snapshot)
            {
                _batches?.Dispose();
            }
        }
    }

    // A column takes the type of the selected rows, which the query may not expect: avg(value) of a sensor that sent only 'unavailable' in the last hour.
    // With the table's types, that is NULL, like the mean of any hour without a number.
    private static Relation Bind(QueryNode query, BindingSession session, SqlRequest request)
    {
        try
        {
            return BindIn(session);
        }
        catch (QuerySyntaxException) when (session.HasNarrowedTypes)
        {
            return BindIn(session.WithTypesOfTables());
        }

        Relation BindIn(BindingSession attempt)
        {
            Relation result = new QueryBinder(attempt).Bind(query).WithReadings(Show);
            return request.FindsKeys ? new ResultKeys(attempt).Mark(result) : result;
        }

        Expr Show(NamedValue column, MixedValue value)
        {
            if (request.NumericColumn is { } numeric)
            {
                return column.Name == numeric ? value.ReadAs(SqlType.Float64) : value.Original;
            }

            if (value is { Own.Type.IsNumber: true, Text: not null, IsExtreme: false, Field: var name })
            {
                session.Context.Notes.Advise($"the field {name} has numbers and other values, and is shown as text: \"{name}\"::double reads the numbers");
            }

            return value.AllValues();
        }
    }

    private static List<TableSelection> SelectionsOf(Plan root) =>
        [.. root.SelfAndDescendants().Select(plan => (plan as ScanPlan)?.Selection ?? (plan as SummaryPlan)?.Selection).OfType<TableSelection>()];

    // A JSON object cannot repeat a name, so a repeated one gets its table or its position.
    private static List<SqlColumn> ColumnsOf(Relation result)
    {
        var columns = new List<SqlColumn>();
        var seen = new HashSet<string>();
        HashSet<string> taken = [.. result.Fields.Select(field => field.Name)];
        foreach (NamedValue field in result.Fields)
        {
            string name = field.Name;
            if (!seen.Add(name))
            {
                name = field.ToString();
                while (!taken.Add(name))
                {
                    name += $":{columns.Count + 1}";
                }
            }

            SqlType type = field.Value.Type == SqlType.Null ? SqlType.Text : field.Value.Type;
            columns.Add(new SqlColumn(name, type, (field.Value as ColumnRef)?.Role ?? ColumnRole.Computed)
            {
                IsSelector = field.Value is SelectorValue,
                Key = field.Key,
                PlainName = field.CastColumn is { } cast && !taken.Contains(cast) ? cast : name == field.Name ? null : field.Name,
                Scale = type == SqlType.Float64 ? field.Scale : null,
            });
        }

        return columns;
    }

    private void Guard(Action step)
    {
        if (isTimedPerBatch)
        {
            deadline.Restart();
        }

        try
        {
            if ((deadline.Try(Budget.ThrowIfStopped) ?? deadline.Try(step)) is { } error)
            {
                throw error;
            }
        }
        catch (ArithmeticException error)
        {
            throw new StatementException(error is DivideByZeroException ? "division by zero" : "overflow: an integer or time is out of range");
        }
        catch (InsufficientExecutionStackException)
        {
            throw new StatementException("the query exceeds the limit of nesting");
        }

        if (isTimedPerBatch)
        {
            deadline.Suspend();
        }
    }
}
