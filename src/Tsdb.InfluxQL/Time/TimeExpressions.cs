using System.Globalization;
using NodaTime;
using Tsdb.InfluxQL.Syntax.Tree;
using Tsdb.Model.Schema;
using Tsdb.Model.Time;
using Tsdb.Tables.Values;

namespace Tsdb.InfluxQL.Time;

/// <summary>Evaluates the expressions that are compared with <c>time</c>.</summary>
/// <param name="nowNs">The value of <c>now()</c>.</param>
/// <param name="zone">The zone of times without an offset; null for UTC.</param>
internal sealed class TimeExpressions(long nowNs, DateTimeZone? zone)
{
    private const int DateLength = 10;
    private const int DateTimeLength = 19;

    /// <summary>Returns nanoseconds since the Unix epoch. The first and the last day of .NET's times are open bounds.</summary>
    public long Evaluate(Expression expression) => expression switch
    {
        _ when IsOn(expression, "0001-01-01T") => Timestamps.EarliestNs,
        _ when IsOn(expression, "9999-12-31T") => Timestamps.LatestNs,
        _ when Exact(expression) is var time && time >= Timestamps.EarliestNs && time <= Timestamps.LatestNs => (long)time,
        _ => throw new StatementException(
            $"a time is outside of the range {Timestamps.ToText(Timestamps.EarliestNs)} to {Timestamps.ToText(Timestamps.LatestNs)}"),
    };

    private static bool IsOn(Expression expression, string day) =>
        expression is Literal { Value: { Type: FieldType.Text } text } && text.AsString().StartsWith(day, StringComparison.Ordinal);

    private static StatementException Invalid(string text) =>
        new($"invalid time '{text}': expected 2006-01-02, 2006-01-02 15:04:05 or 2006-01-02T15:04:05Z, with an optional fraction of a second");

    private static Int128 Bounded(Int128 value) => Int128.Clamp(value, 4 * (Int128)long.MinValue, 4 * (Int128)long.MaxValue);

    private Int128 Exact(Expression expression) => expression switch
    {
        FunctionCall { Name: "now", Arguments: [] } => nowNs,
        DurationLiteral { Months: 0 } duration => duration.Nanoseconds,
        Literal { Value: { Type: FieldType.Signed64 } value } => value.AsInt64(),
        Literal { Value: { IsNumber: true } value } => Bounded((Int128)value.AsDouble()),
        Literal { Value: { Type: FieldType.Text } value } => Parse(value.AsString()),
        Binary { Operator: BinaryOperator.Add or BinaryOperator.Subtract, Right: DurationLiteral { Months: not 0 } calendar } shift =>
            AddMonths(Evaluate(shift.Left), shift.Operator == BinaryOperator.Add ? calendar.Months : -calendar.Months),
        Binary { Operator: BinaryOperator.Add } sum => Exact(sum.Left) + Exact(sum.Right),
        Binary { Operator: BinaryOperator.Subtract } difference => Exact(difference.Left) - Exact(difference.Right),
        Binary { Operator: BinaryOperator.Multiply, Right: Literal { Value: { IsNumber: true } factor } } product => Scale(Exact(product.Left), factor),
        Binary { Operator: BinaryOperator.Multiply, Left: Literal { Value: { IsNumber: true } factor } } product => Scale(Exact(product.Right), factor),
        Binary { Operator: BinaryOperator.Divide, Right: Literal { Value: { Type: FieldType.Signed64 } divisor } } quotient when divisor.AsInt64() != 0 =>
            Exact(quotient.Left) / divisor.AsInt64(),
        Variable variable => throw new StatementException($"time cannot be compared with the name \"{variable.Name}\": a time takes single quotes"),
        _ => throw new StatementException("time can be compared only with a time string, a number, a duration or now(), and their sums"),
    };

    private static Int128 Scale(Int128 value, FieldValue factor) => Bounded(factor.Type == FieldType.Signed64 && Int128.Abs(value) <= long.MaxValue
        ? value * factor.AsInt64()
        : (Int128)((double)value * factor.AsDouble()));

    private Int128 AddMonths(long timeNs, int months) =>
        InZone(NodaConstants.UnixEpoch.PlusNanoseconds(timeNs).InZone(zone ?? DateTimeZone.Utc).LocalDateTime.PlusMonths(months));

    private Int128 InZone(LocalDateTime local) => (local.InZoneLeniently(zone ?? DateTimeZone.Utc).ToInstant() - NodaConstants.UnixEpoch).ToInt128Nanoseconds();

    private Int128 Parse(string text)
    {
        bool hasOffset = text.Length > DateLength && text[DateLength] == 'T';
        string format = text.Length == DateLength ? "yyyy-MM-dd" : hasOffset ? "yyyy-MM-dd'T'HH:mm:ss" : "yyyy-MM-dd HH:mm:ss";
        ReadOnlySpan<char> rest = text.AsSpan(Math.Min(text.Length, DateTimeLength));
        if (!DateTime.TryParseExact(text.AsSpan()[..^rest.Length], format, CultureInfo.InvariantCulture, DateTimeStyles.None, out DateTime local))
        {
            throw Invalid(text);
        }

        long fractionNs = 0;
        if (rest is ['.', >= '0' and <= '9', ..])
        {
            rest = rest[1..];
            for (long scale = Timestamps.NsPerSecond / 10; rest is [>= '0' and <= '9', ..]; scale /= 10, rest = rest[1..])
            {
                fractionNs += (rest[0] - '0') * scale;
            }
        }

        TimeSpan offset = TimeSpan.Zero;
        bool isValid = !hasOffset ? rest.IsEmpty
            : rest is "Z" || (rest is ['+' or '-', ..] && TimeSpan.TryParseExact(rest[1..], @"hh\:mm", CultureInfo.InvariantCulture, out offset));
        return !isValid ? throw Invalid(text)
            : !hasOffset && zone is not null ? InZone(LocalDateTime.FromDateTime(local)) + fractionNs
            : ((Int128)(local - DateTime.UnixEpoch - (rest is ['-', ..] ? -offset : offset)).Ticks * TimeSpan.NanosecondsPerTick) + fractionNs;
    }
}
