using Microsoft.AspNetCore.Connections;
using Tsdb.Ingest;
using Tsdb.Ingest.RemoteWrite;
using Tsdb.Model.Errors;
using Tsdb.Query;
using Tsdb.Query.Errors;
using Tsdb.Query.Syntax;
using Tsdb.Server.Configuration;
using Tsdb.Server.Transport.Requests;

namespace Tsdb.Server.Errors;

/// <summary>What went wrong with a request, in the terms of an answer.</summary>
/// <param name="Status">The HTTP status.</param>
/// <param name="ErrorType">Prometheus' word for it: bad_data, execution, timeout, canceled, unavailable, not_found, internal.</param>
/// <param name="Message">A sentence for a person.</param>
/// <param name="RetryAfter">When to try again, where that helps.</param>
internal sealed record Failure(int Status, string ErrorType, string Message, TimeSpan? RetryAfter = null)
{
    private const string QuerySection = "Query:";

    private static readonly TimeSpan SoonAgain = TimeSpan.FromSeconds(1);

    // Where the engine's settings have other names than the server's in the section Query.
    private static readonly (string Name, Setting Setting)[] OtherNames =
    [
        (nameof(QueryEngineOptions.MaxSamplesPerQuery), Settings.QueryMaxSamples),
        (nameof(QueryEngineOptions.MaxBytesPerQuery), Settings.QueryMaxBytes),
        (nameof(QueryEngineOptions.Memory), Settings.QueryMaxTotalBytes),
    ];

    /// <summary>Sorts an exception into the answers there are.</summary>
    /// <param name="error">What an endpoint threw.</param>
    /// <param name="clientLeft">True when the client went away, whatever was thrown because of it.</param>
    public static Failure Of(Exception error, bool clientLeft) => error switch
    {
        _ when clientLeft => new(StatusCodes.Status499ClientClosedRequest, "canceled", "The client left before the answer was ready."),
        RequestException request => new(request.Status, "bad_data", Translated(request.Message), request.RetryAfter),
        MalformedMessageException => new(StatusCodes.Status400BadRequest, "bad_data", error.Message),
        RequestTooLargeException => new(StatusCodes.Status413PayloadTooLarge, "bad_data", error.Message),
        BadHttpRequestException { StatusCode: StatusCodes.Status408RequestTimeout } => new(
            StatusCodes.Status503ServiceUnavailable,
            "timeout",
            "The body did not arrive in time, and nothing is known of its rest: send the request again.",
            SoonAgain),
        BadHttpRequestException request => new(request.StatusCode, "bad_data", request.Message),
        QuerySyntaxException => new(StatusCodes.Status400BadRequest, "bad_data", Translated(error.Message)),
        QueryExecutionException or UnsupportedQueryException or LimitExceededException => new(
            StatusCodes.Status422UnprocessableEntity, "execution", Translated(error.Message)),
        TimeoutException or QueryTimeoutException => new(StatusCodes.Status503ServiceUnavailable, "timeout", Translated(error.Message), SoonAgain),
        UnavailableException unavailable => new(
            StatusCodes.Status503ServiceUnavailable, "unavailable", Translated(unavailable.Message), unavailable.RetryAfter),
        OperationCanceledException or ConnectionAbortedException => new(
            StatusCodes.Status503ServiceUnavailable, "canceled", "The server is stopping.", SoonAgain),
        _ => new(StatusCodes.Status500InternalServerError, "internal", error.Message),
    };

    // The engine's sentences name its own settings; a person who reads them here changes the server's.
    private static string Translated(string message)
    {
        if (!message.Contains("(setting ", StringComparison.Ordinal))
        {
            return message;
        }

        IEnumerable<(string Name, Setting Setting)> names = Settings.All
            .Where(setting => setting.Key.StartsWith(QuerySection, StringComparison.Ordinal))
            .Select(setting => (setting.Key[QuerySection.Length..], setting));
        return OtherNames.Concat(names).Aggregate(message, (text, entry) =>
            text.Replace($"(setting {entry.Name})", $"(setting {entry.Setting.Key})", StringComparison.Ordinal));
    }
}
