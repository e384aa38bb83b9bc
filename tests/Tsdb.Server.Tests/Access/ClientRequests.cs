using System.Net;
using System.Text.RegularExpressions;
using Microsoft.AspNetCore.Routing;
using Tsdb.AspNetCore.Access;
using Tsdb.Storage.StateFiles.Formats;

namespace Tsdb.Server.Tests.Access;

/// <summary>Sends requests with the headers of browsers, proxies and other clients.</summary>
internal static partial class ClientRequests
{
    public const string Read = "GET /query?db=home&q=SELECT * FROM door";
    public const string Write = "POST /write?db=home";
    public const string Browser = "User-Agent: Mozilla/5.0 (X11; Linux x86_64) Chrome/140.0";
    public const string Proxy = "X-Forwarded-For: 203.0.113.7";
    public const string Website = "Host: news.example:9201";

    /// <summary>Given among the headers, it selects that version of the protocol.</summary>
    public const string Http10 = "HTTP/1.0";

    /// <summary>Returns the status and the body. A header is given as "Name: value". A write stores a row of the table door.</summary>
    public static async Task<string> SendAsync(RunningServer server, string line, params string[] headers)
    {
        string[] parts = line.Split(' ', 2);
        using var request = new HttpRequestMessage(new HttpMethod(parts[0]), parts[1]);
        request.Version = headers.Contains(Http10) ? HttpVersion.Version10 : HttpVersion.Version11;
        request.Content = parts[1].Split('?')[0] is "/write" or "/api/v2/write" ? new StringContent("door,room=hall open=1") : null;
        foreach (string header in headers.Where(header => header is not Http10))
        {
            request.Headers.TryAddWithoutValidation(header.Split(": ")[0], header.Split(": ")[1]);
        }

        Response response = await Response.OfAsync(await server.Client.SendAsync(request));
        return $"{response.Status} {response.Text} {response.Header("grpc-message")}{response.Header("Access-Control-Allow-Origin")}";
    }

    /// <summary>Returns a request for each route that is not public.</summary>
    public static string[] ToEveryRoute(RunningServer server) =>
    [
        .. from endpoint in server.Endpoints
           where endpoint.Metadata.GetMetadata<RoutePolicy>() is { Permission: not AccessRights.None, HasSignInForm: false }
           from method in endpoint.Metadata.GetMetadata<IHttpMethodMetadata>()?.HttpMethods ?? ["GET"]
           where method is not ("HEAD" or "CONNECT")
           select $"{method} {RouteParameter().Replace(endpoint.RoutePattern.RawText!, "a")}",
    ];

    [GeneratedRegex(@"\{[^}]*\}")]
    private static partial Regex RouteParameter();
}
