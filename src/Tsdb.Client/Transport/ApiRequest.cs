using System.Net;
using System.Net.Http.Headers;
using System.Text;

namespace Tsdb.Client.Transport;

/// <summary>A request that can be sent repeatedly, to any endpoint.</summary>
/// <param name="Path">The path and query, without a leading slash.</param>
internal sealed record ApiRequest(string Path)
{
    /// <summary>The name of the request in spans and metrics.</summary>
    public required string Operation { get; init; }

    /// <summary>The text of its query, for spans.</summary>
    public string? Query { get; init; }

    /// <summary>The body of a POST request.</summary>
    public ReadOnlyMemory<byte> Body { get; init; }

    /// <summary>The media type of the body; null for a GET request.</summary>
    public string? ContentType { get; init; }

    public string? Accept { get; init; }

    public bool IsGzip { get; init; }

    public bool IsWrite { get; init; }

    /// <summary>True if success is status 204.</summary>
    public bool HasNoResult { get; init; }

    /// <summary>True for the InfluxDB API, false for the Prometheus API.</summary>
    public bool IsInflux { get; init; }

    /// <summary>True if a result is read as it arrives.</summary>
    public bool IsStreamed { get; init; }

    /// <summary>True to try each endpoint only once.</summary>
    public bool IsProbe { get; init; }

    /// <summary>Creates a GET request. Parameters whose value is null are omitted.</summary>
    public static ApiRequest Get(string operation, string path, params (string Name, string? Value)[] parameters) =>
        new($"{path}?{Encode(parameters)}") { Operation = operation };

    /// <summary>Creates a POST request with a form. Parameters whose value is null are omitted.</summary>
    public static ApiRequest Post(string operation, string path, params (string Name, string? Value)[] parameters) => new(path)
    {
        Operation = operation,
        Query = Array.Find(parameters, parameter => parameter.Name is "query" or "q").Value,
        Body = Encoding.ASCII.GetBytes(Encode(parameters)),
        ContentType = "application/x-www-form-urlencoded",
    };

    /// <summary>Returns true if a response has a result that stays in the connection until it is read.</summary>
    public bool Streams(HttpResponseMessage response) =>
        IsStreamed && response.StatusCode == HttpStatusCode.OK && response.Content.Headers.ContentType?.MediaType == Accept;

    /// <summary>Returns the request with the parameter that accepts an incomplete result.</summary>
    public ApiRequest AllowingPartial() => this with { Path = $"{Path}{(Path.Contains('?', StringComparison.Ordinal) ? '&' : '?')}partial=allow" };

    public HttpRequestMessage ToMessage(Uri endpoint)
    {
        var message = new HttpRequestMessage(ContentType is null ? HttpMethod.Get : HttpMethod.Post, new Uri(endpoint, Path));
        if (Accept is not null)
        {
            message.Headers.Accept.Add(new MediaTypeWithQualityHeaderValue(Accept));
        }

        if (ContentType is not null)
        {
            message.Content = new ReadOnlyMemoryContent(Body) { Headers = { ContentType = new MediaTypeHeaderValue(ContentType) } };
            if (IsGzip)
            {
                message.Content.Headers.ContentEncoding.Add("gzip");
            }
        }

        return message;
    }

    private static string Encode((string Name, string? Value)[] parameters) => string.Join(
        '&',
        from parameter in parameters
        where parameter.Value is not null
        select $"{Uri.EscapeDataString(parameter.Name)}={Uri.EscapeDataString(parameter.Value!)}");
}
