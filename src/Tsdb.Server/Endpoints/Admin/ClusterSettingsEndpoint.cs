using Tsdb.Server.Access;
using Tsdb.Server.Answers;
using Tsdb.Server.Clustering;
using Tsdb.Server.Configuration;
using Tsdb.Server.Endpoints.Documentation;
using Tsdb.Server.Errors;
using Tsdb.Server.Json;
using Tsdb.Server.Transport;
using Tsdb.Server.Transport.Requests;

namespace Tsdb.Server.Endpoints.Admin;

/// <summary><c>POST /api/v1/admin/cluster/set</c>: changes cluster-wide settings.</summary>
internal sealed class ClusterSettingsEndpoint(IClusterHost cluster) : IEndpoint
{
    /// <inheritdoc/>
    public void Map(IEndpointRouteBuilder routes) => routes
        .MapPost("/api/v1/admin/cluster/set", HandleAsync)
        .WithMetadata(RoutePolicy.ServerAdmin, ErrorForm.Prometheus, ChangingEndpoint.Instance)
        .Documented(
            "Administration",
            "Changes settings that all servers share",
            "Such as how long samples are kept. Each server works by them when it has started again. Answers all settings that are shared, with their values.",
            new DocumentedParameter(
                "setting", "NAME=VALUE, such as retention=30d. Repeated with one name it gives a list; none gives a list nothing. Without any nothing changes.")
            {
                IsRepeatable = true,
            });

    private async Task HandleAsync(HttpContext context)
    {
        IReadOnlyList<string> texts = (await RequestParameters.ReadAsync(context)).All("setting");
        IReadOnlyList<(string Key, IReadOnlyList<string> Values)> settings = await cluster.ChangeSettingsAsync(Read(texts), [], context.RequestAborted);
        JsonOutput output = Envelope.Begin(context);
        output.Raw("{\"settings\":"u8);
        SharedSettingsWriter.Write(output, settings.Where(setting => SharedSettings.All.Any(known => known.Key == setting.Key)));
        output.Raw("}"u8);
        await Envelope.EndAsync(context, output, [], []);
    }

    private (string Key, IReadOnlyList<string> Values)[] Read(IReadOnlyList<string> texts)
    {
        try
        {
            (string Key, IReadOnlyList<string> Values)[] changed =
            [
                .. from text in texts
                   let end = text.IndexOf('=', StringComparison.Ordinal)
                   let name = end > 0 ? text[..end] : throw new SettingException($"\"{text}\" is not NAME=VALUE, such as retention=30d.")
                   group text[(end + 1)..] by SharedSettings.Find(name).Key into setting
                   select (setting.Key, (IReadOnlyList<string>)[.. setting]),
            ];
            SharedSettings.Adopt(cluster.Options, changed); // validates the values
            return changed;
        }
        catch (SettingException error)
        {
            throw new RequestException(StatusCodes.Status400BadRequest, error.Message);
        }
    }
}
