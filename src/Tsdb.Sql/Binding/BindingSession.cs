using System.Runtime.CompilerServices;
using Tsdb.Model.Schema;
using Tsdb.Query.Syntax;
using Tsdb.Sql.Catalog;
using Tsdb.Sql.Evaluation;
using Tsdb.Sql.Expressions;
using Tsdb.Sql.Operators;
using Tsdb.Sql.Plans;
using Tsdb.Sql.Syntax;
using Tsdb.Sql.Types;
using Tsdb.Tables.Batches;
using Tsdb.Tables.Storage;

namespace Tsdb.Sql.Binding;

/// <summary>What all parts of one query share while they are bound. The limits count each use of a common table expression.</summary>
internal sealed class BindingSession(StatementContext context, SyntaxLimits limits)
{
    private const int TermBytes = 64;
    private const int TextBytes = 16; // for each character: a plan's text and a result's header hold it several times

    private readonly Dictionary<Expr, long> _sizes = new(ReferenceEqualityComparer.Instance); // of the folded expressions, as trees
    private readonly HashSet<Expr> _strings = new(ReferenceEqualityComparer.Instance);
    private int _operators;
    private long _terms;

    public StatementContext Context => context;

    public SyntaxLimits Limits => limits;

    public SqlCatalog Catalog { get; } = new(context);

    public required Func<string, BoundValue?>? Parameters { get; init; }

    public required Func<Plan, Plan> Optimize { get; init; }

    /// <summary>False if only the columns are wanted. Subqueries in expressions then have no rows.</summary>
    public required bool RunsSubqueries { get; init; }

    /// <summary>True to type a field by the selected rows; see <see cref="SelectedTypes"/>.</summary>
    public bool NarrowsTypes { get; private init; } = true;

    /// <summary>True once that has changed a table.</summary>
    public bool HasNarrowedTypes { get; set; }

    /// <summary>The scans of tables that have a field with several types, each by its first column, and where the query names them.</summary>
    public Dictionary<ColumnRef, TableNode> MixedScans { get; } = [];

    /// <summary>Returns a new session, in which each field has the type that all rows of its table give it.</summary>
    public BindingSession WithTypesOfTables() =>
        new(context, limits) { Parameters = Parameters, Optimize = Optimize, RunsSubqueries = RunsSubqueries, NarrowsTypes = false };

    public Constant Literal(FieldValue value)
    {
        var literal = Constant.Of(value);
        if (value.Type == FieldType.Text)
        {
            _strings.Add(literal);
        }

        return literal;
    }

    /// <summary>Returns true for a string that the query spells out. Other constants, such as that of a subquery, may differ each time that it runs.</summary>
    public bool IsStringLiteral(Expr value) => _strings.Contains(value);

    public void CountOperator(Token at) => at.RequireWithin(++_operators, limits.MaxOperators, "operators", nameof(limits.MaxOperators));

    public void CountTerms(Token at, long count = 1)
    {
        RuntimeHelpers.EnsureSufficientExecutionStack();
        context.Stop.ThrowIfCancellationRequested();
        at.RequireWithin(_terms += count, limits.MaxTokens, "terms, once expanded,", nameof(limits.MaxLength));
        context.Budget.Take(TermBytes * count);
    }

    /// <summary>Charges one use of a name or a string. A short query can repeat a long one thousands of times.</summary>
    public void CountText(int length) => context.Budget.Take((long)TextBytes * length);

    /// <summary>Counts another use of a bound expression.</summary>
    public Expr Reuse(Token at, Expr expression)
    {
        CountTerms(at, _sizes.GetValueOrDefault(expression));
        return expression;
    }

    /// <summary>Returns the values of a plan with one column.</summary>
    public IEnumerable<FieldValue> Run(Plan plan) =>
        from batch in RunsSubqueries ? Executor.Run(Optimize(plan), context) : []
        from row in Enumerable.Range(0, batch.Count)
        select Keep(batch.Columns[0], row);

    /// <summary>Computes the constant parts of an expression.</summary>
    public Expr Fold(Token at, Expr expression)
    {
        var used = new HashSet<Expr>(ReferenceEqualityComparer.Instance);
        return Visit(expression);

        Expr Visit(Expr node)
        {
            // BETWEEN, nullif and others repeat an operand, so nesting them grows the tree exponentially.
            if (node.Children.Count == 0 || _sizes.ContainsKey(node))
            {
                return used.Add(node) ? node : Reuse(at, node);
            }

            Expr folded = Simplify(node.Map(Visit));
            _sizes[folded] = 1 + folded.Children.Sum(child => _sizes.GetValueOrDefault(child, 1));
            return folded;
        }
    }

    private Expr Simplify(Expr node)
    {
        if (node is Logical logical)
        {
            Expr[] operands = [.. logical.Operands.Where(operand => operand != Constant.Of(logical.IsAnd))];
            node = operands switch
            {
                [] => Constant.Of(logical.IsAnd),
                [var only] => only,
                _ => new Logical(logical.IsAnd, [.. operands]),
            };
        }

        if (node is MixedValue || node.Children.Count == 0 || !node.Children.All(child => child is Constant))
        {
            return node;
        }

        try
        {
            using var memory = new BatchMemory(context.Budget);
            return new Constant(Keep(Evaluator.Create(node, [], memory, context).Evaluate(new RowBatch(1, [])), 0), node.Type);
        }
        catch (ArithmeticException)
        {
            return node; // an error only if a row reaches it
        }
    }

    private FieldValue Keep(ColumnVector column, int row)
    {
        const int ValueBytes = 96; // in the lists and the set of IN
        bool isText = column.TypeAt(row) == FieldType.Text;
        context.Budget.Take(ValueBytes + (isText ? (long)sizeof(char) * column.TextAt(row).Length : 0));
        return column[row];
    }
}
