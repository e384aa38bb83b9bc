using Tsdb.AspNetCore.Json;
using Tsdb.Model.Matching;
using Tsdb.Model.Text;
using Tsdb.Query.Analysis;
using Tsdb.Query.Syntax.Printing;
using Tsdb.Query.Syntax.Tree;

namespace Tsdb.AspNetCore.Responses;

/// <summary>
/// Writes a query's syntax tree in the format of Prometheus' <c>parse_query</c>, with the member and node type names of its web UI. Durations are in
/// milliseconds, or 0 if not constant.
/// </summary>
internal static class SyntaxTreeWriter
{
    /// <summary>Writes an expression that the analysis accepted.</summary>
    public static void Write(JsonOutput output, Expression? expression)
    {
        switch (expression)
        {
            case null:
                output.Raw("null"u8);
                return;
            case NumberLiteral number:
                output.Raw("{\"type\":\"numberLiteral\",\"val\":"u8);
                output.Text(ExpressionPrinter.Print(number with { IsDuration = false }));
                break;
            case StringLiteral text:
                output.Raw("{\"type\":\"stringLiteral\",\"val\":"u8);
                output.Text(text.Value);
                break;
            case VectorSelector vector:
                output.Raw("{\"type\":\"vectorSelector\""u8);
                WriteSelector(output, vector);
                break;
            case MatrixSelector matrix:
                output.Raw("{\"type\":\"matrixSelector\",\"range\":"u8);
                output.Integer(Milliseconds(matrix.Range));
                WriteSelector(output, matrix.Selector);
                break;
            case Subquery subquery:
                WriteSubquery(output, subquery);
                break;
            case Paren paren:
                output.Raw("{\"type\":\"parenExpr\",\"expr\":"u8);
                Write(output, paren.Inner);
                break;
            case Unary unary:
                output.Raw(unary.Negate ? "{\"type\":\"unaryExpr\",\"op\":\"-\",\"expr\":"u8 : "{\"type\":\"unaryExpr\",\"op\":\"+\",\"expr\":"u8);
                Write(output, unary.Operand);
                break;
            case Binary binary:
                WriteBinary(output, binary);
                break;
            case Call call:
                WriteCall(output, call);
                break;
            case Aggregate aggregate:
                WriteAggregate(output, aggregate);
                break;
            default:
                throw new ArgumentException($"Unexpected expression node type {expression.GetType().Name}.", nameof(expression));
        }

        output.Raw("}"u8);
    }

    private static void WriteSelector(JsonOutput output, VectorSelector selector)
    {
        output.Raw(",\"name\":"u8);
        output.Text(selector.Name ?? "");
        output.Raw(",\"matchers\":["u8);
        for (int i = 0; i < selector.Matchers.Length; i++)
        {
            LabelMatcher matcher = selector.Matchers[i];
            output.Raw(i == 0 ? "{\"name\":"u8 : ",{\"name\":"u8);
            output.Text(matcher.Name);
            output.Raw(",\"type\":"u8);
            output.Text(Symbols.Of(matcher.Type));
            output.Raw(",\"value\":"u8);
            output.Text(matcher.Value);
            output.Raw("}"u8);
        }

        output.Raw("]"u8);
        WriteTime(output, selector.Offset, selector.At);
        WriteFlag(output, ",\"anchored\":"u8, selector.Edges == RangeEdges.Anchored);
        WriteFlag(output, ",\"smoothed\":"u8, selector.Edges == RangeEdges.Smoothed);
    }

    private static void WriteSubquery(JsonOutput output, Subquery subquery)
    {
        output.Raw("{\"type\":\"subquery\",\"range\":"u8);
        output.Integer(Milliseconds(subquery.Range));
        output.Raw(",\"step\":"u8);
        output.Integer(Milliseconds(subquery.Step));
        WriteTime(output, subquery.Offset, subquery.At);
        output.Raw(",\"expr\":"u8);
        Write(output, subquery.Inner);
    }

    private static void WriteTime(JsonOutput output, Duration? offset, AtModifier? at)
    {
        output.Raw(",\"offset\":"u8);
        output.Integer(Milliseconds(offset));
        output.Raw(",\"timestamp\":"u8);
        if (at is { Point: AtPoint.Timestamp })
        {
            output.Integer(at.TimestampMs);
        }
        else
        {
            output.Raw("null"u8);
        }

        output.Raw(at?.Point switch
        {
            AtPoint.Start => ",\"startOrEnd\":\"start\""u8,
            AtPoint.End => ",\"startOrEnd\":\"end\""u8,
            _ => ",\"startOrEnd\":null"u8,
        });
    }

    private static void WriteBinary(JsonOutput output, Binary binary)
    {
        output.Raw("{\"type\":\"binaryExpr\",\"op\":"u8);
        output.Text(Symbols.Of(binary.Operator));
        WriteFlag(output, ",\"bool\":"u8, binary.ReturnBool);
        output.Raw(",\"matching\":"u8);
        if (ExpressionKinds.Of(binary.Left) == ValueKind.Vector && ExpressionKinds.Of(binary.Right) == ValueKind.Vector)
        {
            WriteMatching(output, binary.Matching);
        }
        else
        {
            output.Raw("null"u8);
        }

        output.Raw(",\"lhs\":"u8);
        Write(output, binary.Left);
        output.Raw(",\"rhs\":"u8);
        Write(output, binary.Right);
    }

    private static void WriteMatching(JsonOutput output, VectorMatching matching)
    {
        output.Raw(matching.Cardinality switch
        {
            MatchCardinality.OneToOne => "{\"card\":\"one-to-one\",\"labels\":"u8,
            MatchCardinality.ManyToOne => "{\"card\":\"many-to-one\",\"labels\":"u8,
            MatchCardinality.OneToMany => "{\"card\":\"one-to-many\",\"labels\":"u8,
            _ => "{\"card\":\"many-to-many\",\"labels\":"u8,
        });
        output.Texts(matching.Labels);
        WriteFlag(output, ",\"on\":"u8, matching.On);
        output.Raw(",\"include\":"u8);
        output.Texts(matching.Include);
        output.Raw(",\"fillValues\":{\"lhs\":"u8);
        WriteNumber(output, matching.FillLeft);
        output.Raw(",\"rhs\":"u8);
        WriteNumber(output, matching.FillRight);
        output.Raw("}}"u8);
    }

    private static void WriteCall(JsonOutput output, Call call)
    {
        FunctionSignature function = FunctionTable.Find(call.Function)!;
        output.Raw("{\"type\":\"call\",\"func\":{\"name\":"u8);
        output.Text(function.Name);
        output.Raw(",\"argTypes\":"u8);
        output.Texts([.. function.Arguments.Select(KindName)]);

        // As in Prometheus: the number of optional arguments, or -1 for any number.
        output.Raw(",\"variadic\":"u8);
        output.Integer(function.MaxArguments == FunctionSignature.Unlimited ? -1 : function.MaxArguments - function.MinArguments);
        output.Raw(",\"returnType\":"u8);
        output.Text(KindName(function.Returns));
        output.Raw("},\"args\":"u8);
        output.Items(call.Arguments, Write);
    }

    private static void WriteAggregate(JsonOutput output, Aggregate aggregate)
    {
        output.Raw("{\"type\":\"aggregation\",\"op\":"u8);
        output.Text(Symbols.Of(aggregate.Operator));
        output.Raw(",\"expr\":"u8);
        Write(output, aggregate.Inner);
        output.Raw(",\"param\":"u8);
        Write(output, aggregate.Parameter);
        output.Raw(",\"grouping\":"u8);
        output.Texts(aggregate.Grouping);
        WriteFlag(output, ",\"without\":"u8, aggregate.Without);
    }

    private static void WriteFlag(JsonOutput output, ReadOnlySpan<byte> name, bool value)
    {
        output.Raw(name);
        output.Raw(value ? "true"u8 : "false"u8);
    }

    // JSON has no infinities, so they are written as strings.
    private static void WriteNumber(JsonOutput output, double? value)
    {
        if (value is not { } number)
        {
            output.Raw("null"u8);
            return;
        }

        string text = ExpressionPrinter.Print(new NumberLiteral(default, number));
        if (double.IsFinite(number))
        {
            output.Raw(System.Text.Encoding.UTF8.GetBytes(text));
        }
        else
        {
            output.Text(text);
        }
    }

    private static string KindName(ValueKind kind) => kind.ToString().ToLowerInvariant();

    private static long Milliseconds(Duration? duration) => duration switch
    {
        DurationLiteral literal => (long)(decimal.Round(DoubleText.ToDecimal(literal.Seconds) * 1_000_000_000) / 1_000_000),
        DurationNegation { Operand: DurationLiteral literal } => -Milliseconds(literal),
        _ => 0,
    };
}
