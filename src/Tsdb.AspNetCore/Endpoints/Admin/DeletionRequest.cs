using System.Text;
using Tsdb.AspNetCore.Endpoints.Read;
using Tsdb.AspNetCore.Tenants;
using Tsdb.AspNetCore.Transport.Requests;
using Tsdb.Embedded;
using Tsdb.Model.Labels;
using Tsdb.Model.Matching;
using Tsdb.Model.Schema;
using Tsdb.Model.Time;
using Tsdb.Tables.Schema;
using Tsdb.Tables.Values;

namespace Tsdb.AspNetCore.Endpoints.Admin;

/// <summary>A parsed deletion request. Anything unrecognized is rejected, because ignoring it could widen the deletion.</summary>
/// <param name="Selectors">A series is selected if any selector matches it.</param>
/// <param name="Range">The time range to delete.</param>
internal sealed record DeletionRequest(IReadOnlyList<IReadOnlyList<LabelMatcher>> Selectors, TimeRange Range)
{
    private const string Start = "start";
    private const string End = "end";
    private const string Database = "db";

    private static readonly string[] Known = [SelectorParameter.Name, Start, End, Database, TenantRequests.Parameter, "u", "p"];

    private static readonly long MaxDateMs = DateTimeOffset.MaxValue.ToUnixTimeMilliseconds();
    private const long EndOfTimeMs = 9_200_000_000_000_000_000; // from about here, a time is Prometheus' minimum or maximum time, however the client rounds it

    /// <summary>Parses and validates a deletion request.</summary>
    /// <exception cref="RequestException">A parameter is unknown, empty, repeated or invalid, there is no selector, or the database is shared.</exception>
    public static DeletionRequest Read(RequestParameters parameters, OpenDatabase open, CancellationToken cancellationToken)
    {
        if (parameters.Names.FirstOrDefault(name => !Known.Contains(name, StringComparer.OrdinalIgnoreCase)) is { } unknown)
        {
            throw new RequestException(
                StatusCodes.Status400BadRequest,
                $"unknown parameter \"{unknown}\": a deletion accepts only {SelectorParameter.Name}, {Start}, {End} and {Database}. Nothing was deleted.");
        }

        CheckTime(parameters, Start);
        CheckTime(parameters, End);
        DatabaseScope? scope = ReadScope(parameters, open);
        IReadOnlyList<IReadOnlyList<LabelMatcher>> selectors = SelectorParameter.ReadRequired(parameters, mayMatchAll: true);
        TimeRange range = MetadataRange.Read(parameters);
        if (scope?.Database is not { } name || name == SchemaNames.DefaultDatabase)
        {
            return new DeletionRequest(selectors.Within(scope), range);
        }

        try
        {
            var metrics = new LabeledMetrics(open.Data.Schema, open.Data.Series, name);
            return new DeletionRequest(
                [.. selectors.Zip(selectors.Within(scope), (own, within) => NamesNothing(own) ? metrics.Confine(within, range, cancellationToken) : within)],
                range);
        }
        catch (StatementException error)
        {
            throw new RequestException(StatusCodes.Status400BadRequest, $"Nothing was deleted, because {error.Message}.");
        }
    }

    // With such a selector, as with {__name__=~".+"}, only the database says what is deleted.
    private static bool NamesNothing(IReadOnlyList<LabelMatcher> selector) =>
        selector.All(matcher => matcher.Name == LabelNames.MetricName && LabeledMetrics.TakesAnyName(name => matcher.Matches(Encoding.UTF8.GetBytes(name))));

    private static DatabaseScope? ReadScope(RequestParameters parameters, OpenDatabase open)
    {
        if (ReadSingle(parameters, Database, "delete in all databases") is not { } name)
        {
            return null;
        }

        var scope = new DatabaseScope(name, open);
        if (scope.IsShared)
        {
            throw RequestException.InvalidParameter(
                Database, $"{name} shares its series with other databases in this data directory; to delete those of all, name no database");
        }

        return scope;
    }

    private static string? ReadSingle(RequestParameters parameters, string name, string effectOfOmission)
    {
        IReadOnlyList<string> values = parameters.All(name);
        if (values.Count > 1)
        {
            throw RequestException.InvalidParameter(name, $"specified {values.Count} times");
        }

        if (values is [""])
        {
            throw RequestException.InvalidParameter(name, $"must not be empty; omit it to {effectOfOmission}");
        }

        return values is [var value] ? value : null;
    }

    private static void CheckTime(RequestParameters parameters, string name)
    {
        string? text = ReadSingle(parameters, name, "leave the range unbounded");

        // Catches milliseconds passed as seconds, which would be later than any sample.
        if (Math.Abs((decimal)parameters.Time(name, 0)) is var distance && distance > MaxDateMs && distance < EndOfTimeMs)
        {
            throw RequestException.InvalidParameter(name, $"{text} is beyond the year 9999; expected Unix seconds or RFC 3339");
        }
    }
}
