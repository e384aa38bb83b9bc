using System.Text;
using Tsdb.Query.Syntax.Tree;

namespace Tsdb.Query.Syntax.Printing;

/// <summary>Pretty-prints a query. A node that does not fit on a line is split at its outermost operator or call and indented.</summary>
internal sealed class PrettyPrinter
{
    /// <summary>The line width that Prometheus uses.</summary>
    public const int DefaultWidth = 100;

    private const int IndentWidth = 2;
    private const int MaxIndentLevel = 32; // each operator of a chain is a level, so the text would grow with the square of its length

    private readonly StringBuilder _text = new();
    private readonly HashSet<Expression> _tooLong = new(ReferenceEqualityComparer.Instance);
    private readonly int _width;

    private PrettyPrinter(int width) => _width = width;

    /// <summary>The query as text.</summary>
    /// <param name="expression">The tree of the query.</param>
    /// <param name="width">The maximum length of a node printed on one line, excluding indentation.</param>
    public static string Print(Expression expression, int width = DefaultWidth)
    {
        ArgumentNullException.ThrowIfNull(expression);
        var printer = new PrettyPrinter(width);
        printer.Measure(expression);
        printer.Append(expression, 0);
        return printer._text.ToString();
    }

    // Returns true if a node fits on a line. It is printed to find out only if its children fit, so that no long text is printed once for each ancestor.
    private bool Measure(Expression expression)
    {
        bool fits = expression switch // without short circuits, because every child needs its answer
        {
            Paren paren => Measure(paren.Inner),
            Call call => call.Arguments.Count(Measure) == call.Arguments.Length,
            Aggregate aggregate => (aggregate.Parameter is null || Measure(aggregate.Parameter)) & Measure(aggregate.Inner),
            Unary unary => Measure(unary.Operand),
            Subquery subquery => Measure(subquery.Inner),
            Binary binary => Measure(binary.Left) & Measure(binary.Right),
            _ => true,
        };
        if (fits && ExpressionPrinter.Print(expression).Length <= _width)
            return true;
        _tooLong.Add(expression);
        return false;
    }

    private void Append(Expression expression, int level)
    {
        Indent(level);
        AppendIndented(expression, level);
    }

    // The caller has already indented the first line.
    private void AppendIndented(Expression expression, int level)
    {
        if (!_tooLong.Contains(expression))
        {
            _text.Append(ExpressionPrinter.Print(expression));
            return;
        }

        switch (expression)
        {
            case Paren paren:
                AppendList("", [paren.Inner], level);
                break;
            case Call call:
                AppendList(call.Function, call.Arguments, level);
                break;
            case Aggregate aggregate:
                Expression[] arguments = aggregate.Parameter is null ? [aggregate.Inner] : [aggregate.Parameter, aggregate.Inner];
                AppendList(ExpressionPrinter.Head(aggregate), arguments, level);
                break;
            case Unary unary:
                _text.Append(unary.Negate ? '-' : '+');
                AppendIndented(unary.Operand, level);
                break;
            case Subquery subquery:
                AppendIndented(subquery.Inner, level);
                SelectorPrinter.AppendSuffix(_text, subquery);
                break;
            case Binary binary:
                _text.Append(' ', level < MaxIndentLevel ? IndentWidth : 0); // the left operand is indented one level deeper than the operator
                AppendIndented(binary.Left, level + 1);
                _text.Append('\n');
                Indent(level);
                _text.Append(ExpressionPrinter.Head(binary)).Append('\n');
                Append(binary.Right, level + 1);
                break;
            default:
                _text.Append(ExpressionPrinter.Print(expression));
                break;
        }
    }

    private void AppendList(string head, IReadOnlyList<Expression> items, int level)
    {
        _text.Append(head).Append("(\n");
        for (int i = 0; i < items.Count; i++)
        {
            Append(items[i], level + 1);
            _text.Append(i < items.Count - 1 ? ",\n" : "\n");
        }

        Indent(level);
        _text.Append(')');
    }

    private void Indent(int level) => _text.Append(' ', Math.Min(level, MaxIndentLevel) * IndentWidth);
}
