using System.Globalization;
using System.Text.Json;
using Tsdb.AspNetCore.Transport.Requests;
using Tsdb.Embedded;
using Tsdb.InfluxQL.Syntax.Tree;
using Tsdb.Model.Matching;
using Tsdb.Model.Schema;
using Tsdb.Model.Time;
using Tsdb.Tables.Values;

namespace Tsdb.AspNetCore.Endpoints.Influx;

/// <summary>An InfluxDB 2 delete request, translated to label matchers.</summary>
/// <param name="Selectors">A series is deleted if all matchers of any selector match.</param>
/// <param name="Range">The time range to delete.</param>
internal sealed record InfluxDeletion(IReadOnlyList<IReadOnlyList<LabelMatcher>> Selectors, TimeRange Range)
{
    /// <summary>Reads a deletion.</summary>
    /// <param name="body">The request body.</param>
    /// <param name="bucket">The bucket.</param>
    /// <param name="database">Used to look up the series of a measurement.</param>
    /// <param name="cancellationToken">Cancels the lookup.</param>
    /// <exception cref="RequestException">The request is invalid, or could delete more than intended.</exception>
    public static async Task<InfluxDeletion> ReadAsync(JsonElement body, string bucket, OpenDatabase database, CancellationToken cancellationToken)
    {
        var range = new TimeRange(TimeNs(body, "start"), TimeNs(body, "stop"));
        DeleteStatement statement = StatementOf(InfluxPredicate.Parse(RequestBody.TextOf(body, "predicate") ?? ""));
        (string name, string? policy) = await database.Databases.SplitDeletedBucketAsync(bucket, cancellationToken);
        try
        {
            return new InfluxDeletion(database.InfluxQL.SelectorsOf(statement, range, name, policy, cancellationToken), range);
        }
        catch (StatementException error)
        {
            throw Rejection($"Cannot delete from {bucket}: {error.Message}.");
        }
    }

    private static DeleteStatement StatementOf(IReadOnlyList<InfluxPredicate> conditions)
    {
        InfluxPredicate[] measurements = [.. conditions.Where(condition => condition.Key == "_measurement")];
        InfluxPredicate[] fields = [.. conditions.Where(condition => condition.Key == "_field")];
        if ((measurements, fields) is not (([], []) or ([{ IsEqual: true }], [] or [{ IsEqual: true }])))
        {
            throw Rejection("A predicate may have at most one _measurement and one _field, both with the operator =, and _field requires _measurement.");
        }

        Expression[] tags =
        [
            .. conditions.Except([.. measurements, .. fields]).Select(condition => new Binary(
                condition.IsEqual ? BinaryOperator.Equal : BinaryOperator.NotEqual,
                new Variable(condition.Key, condition.Key == "_name" ? VariableRole.Any : VariableRole.Tag),
                new Literal(FieldValue.From(condition.Value)))),
        ];
        MeasurementSource[] sources = [.. measurements.Select(measurement => new MeasurementSource(null, null, measurement.Value))];
        return new DeleteStatement(sources, tags is [] ? null : AllOf(tags), AllowsTime: true) { Field = fields.FirstOrDefault()?.Value };

        // Balanced, because the number of conditions has no limit.
        static Expression AllOf(ReadOnlySpan<Expression> parts) =>
            parts is [var only] ? only : new Binary(BinaryOperator.And, AllOf(parts[..(parts.Length / 2)]), AllOf(parts[(parts.Length / 2)..]));
    }

    private static long TimeNs(JsonElement body, string name)
    {
        string text = RequestBody.TextOf(body, name)
            ?? throw Rejection($"The body has no {name}: expected a JSON object with start, stop and an optional predicate.");
        if (!RequestTime.TryParse(text, out long milliseconds) || !text.Contains('T', StringComparison.Ordinal))
        {
            throw Rejection($"Invalid {name}: expected a time such as 2026-01-31T12:00:00Z, got \"{text}\".");
        }

        // The parser above reads only 3 decimals; add the rest, up to 9.
        int point = text.IndexOf('.', StringComparison.Ordinal);
        string decimals = point < 0 ? "" : string.Concat(text[(point + 1)..].TakeWhile(char.IsAsciiDigit)).PadRight(9, '0')[3..9];
        long rest = decimals.Length == 0 ? 0 : long.Parse(decimals, CultureInfo.InvariantCulture);
        return Timestamps.AddSaturating(Timestamps.FromMilliseconds(milliseconds), rest);
    }

    private static RequestException Rejection(string reason) => new(StatusCodes.Status400BadRequest, reason + " Nothing was deleted.");
}
