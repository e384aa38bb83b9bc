using System.Collections.Concurrent;
using System.Net;
using System.Text.Json;
using Tsdb.Testing.S3;

namespace Tsdb.Testing.Processes;

/// <summary>A webhook on loopback that records its requests. Like many servers, it quotes the path in its response.</summary>
public sealed class WebhookReceiver : IDisposable
{
    private readonly RawHttpServer _server;
    private readonly ConcurrentQueue<(HttpExchange Request, int Status)> _requests = [];

    /// <summary>Starts on a free port.</summary>
    public WebhookReceiver() => _server = new RawHttpServer(request =>
    {
        int status = StatusFor(System.Text.Encoding.UTF8.GetString(request.Body));
        _requests.Enqueue((request, status));
        return request.RespondAsync((HttpStatusCode)status, System.Text.Encoding.UTF8.GetBytes(request.Target), header: Header);
    });

    /// <summary>Its URL, in which each secret starts with "hunter".</summary>
    public string Url => $"http://hunter1:hunter2@{_server.Address.Authority}/hunter3?x=hunter4";

    /// <summary>Returns the status for a body.</summary>
    public Func<string, int> StatusFor { get; set; } = _ => 200;

    /// <summary>A header line of each response.</summary>
    public string? Header { get; set; }

    /// <summary>The number of requests that did not get 200.</summary>
    public int Failures => _requests.Count(one => one.Status != 200);

    /// <summary>The requests that got 200.</summary>
    public IReadOnlyList<HttpExchange> Accepted => [.. _requests.Where(one => one.Status == 200).Select(one => one.Request)];

    /// <summary>Their bodies.</summary>
    public IReadOnlyList<string> Bodies => [.. Accepted.Select(request => System.Text.Encoding.UTF8.GetString(request.Body))];

    /// <summary>The alerts in their JSON, each as its label values and its status.</summary>
    public IReadOnlyList<string> Alerts =>
    [
        .. from body in Bodies
           from alert in JsonElement.Parse(body).GetProperty("alerts").EnumerateArray()
           select $"{string.Join(' ', alert.GetProperty("labels").EnumerateObject().Select(label => label.Value))} {alert.GetProperty("status")}",
    ];

    /// <inheritdoc/>
    public void Dispose() => _server.Dispose();
}
