using Tsdb.AspNetCore.Tenants;
using Tsdb.AspNetCore.Transport.Requests;
using Tsdb.Model.Matching;
using Tsdb.Model.Time;

namespace Tsdb.AspNetCore.Endpoints.Admin;

/// <summary>A parsed deletion request. Anything unrecognized is rejected, because ignoring it could widen the deletion.</summary>
/// <param name="Selectors">A series is selected if any selector matches it.</param>
/// <param name="Range">The time range to delete.</param>
internal sealed record DeletionRequest(IReadOnlyList<IReadOnlyList<LabelMatcher>> Selectors, TimeRange Range)
{
    private const string Start = "start";
    private const string End = "end";

    private static readonly string[] Known = [SelectorParameter.Name, Start, End, TenantRequests.Parameter, "u", "p"];

    private static readonly long MaxDateMs = DateTimeOffset.MaxValue.ToUnixTimeMilliseconds();
    private const long EndOfTimeMs = 9_200_000_000_000_000_000; // from about here, a time is Prometheus' minimum or maximum time, however the client rounds it

    /// <summary>Parses and validates a deletion request.</summary>
    /// <exception cref="RequestException">A parameter is unknown, empty, repeated or invalid, or there is no selector.</exception>
    public static DeletionRequest Read(RequestParameters parameters)
    {
        if (parameters.Names.FirstOrDefault(name => !Known.Contains(name, StringComparer.OrdinalIgnoreCase)) is { } unknown)
        {
            throw new RequestException(
                StatusCodes.Status400BadRequest,
                $"unknown parameter \"{unknown}\": a deletion accepts only {SelectorParameter.Name}, {Start} and {End}. Nothing was deleted.");
        }

        CheckTime(parameters, Start);
        CheckTime(parameters, End);
        return new DeletionRequest(SelectorParameter.ReadRequired(parameters, mayMatchAll: true), MetadataRange.Read(parameters));
    }

    private static void CheckTime(RequestParameters parameters, string name)
    {
        IReadOnlyList<string> values = parameters.All(name);
        if (values.Count > 1)
        {
            throw RequestException.InvalidParameter(name, $"specified {values.Count} times");
        }

        if (values is [""])
        {
            throw RequestException.InvalidParameter(name, "must not be empty; omit it to leave the range unbounded");
        }

        // Catches milliseconds passed as seconds, which would be later than any sample.
        if (Math.Abs((decimal)parameters.Time(name, 0)) is var distance && distance > MaxDateMs && distance < EndOfTimeMs)
        {
            throw RequestException.InvalidParameter(name, $"{values[0]} is beyond the year 9999; expected Unix seconds or RFC 3339");
        }
    }
}
