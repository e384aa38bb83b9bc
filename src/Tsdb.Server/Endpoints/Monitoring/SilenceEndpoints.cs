using System.Runtime.InteropServices;
using System.Text.Json;
using Microsoft.AspNetCore.Http.Features;
using Tsdb.AspNetCore.Access;
using Tsdb.AspNetCore.Endpoints;
using Tsdb.AspNetCore.Endpoints.Documentation;
using Tsdb.AspNetCore.Json;
using Tsdb.AspNetCore.Tenants;
using Tsdb.AspNetCore.Transport;
using Tsdb.AspNetCore.Transport.Requests;
using Tsdb.Model.Matching;
using Tsdb.Monitoring.Silences;
using Tsdb.Server.Monitoring;
using Tsdb.Storage.State;

namespace Tsdb.Server.Endpoints.Monitoring;

/// <summary><c>/api/v2/silences</c>: the silences of a tenant, in Alertmanager's API.</summary>
internal sealed class SilenceEndpoints(IServiceProvider services, TimeProvider time) : IEndpoint
{
    private const string All = "/api/v2/silences";
    private const string One = "/api/v2/silence/{silenceID}";
    private const int MaxBodyBytes = 64 << 10;
    private const int MaxMatchers = 100;

    private SilenceStore Store => services.GetRequiredService<SilenceStore>();

    /// <inheritdoc/>
    public void Map(IEndpointRouteBuilder routes)
    {
        Reads(routes.MapGet(All, Hide(ListAsync))).Documented(
            "Monitoring", "Lists silences", "The active ones, then the pending ones, then those that expired in the last 5 days.",
            new(AlertmanagerParameters.Filter, "A matcher that the silence must have. Repeat it to require several.") { IsRepeatable = true },
            new("active", "With false, the active silences are omitted."), new("pending", "With false, those that have not begun are omitted."),
            new("expired", "With false, those that have ended are omitted."));
        Reads(routes.MapGet(One, Hide(GetAsync))).Documented("Monitoring", "Returns a silence", "Also an expired one, for 5 days.");
        Changes(routes.MapPost(All, Hide(PostAsync)))
            .Documented("Monitoring", "Creates or changes a silence", "The change is durable and replicated before the response.")
            .WithBody(new DocumentedBody(["application/json"], "The silence."));
        Changes(routes.MapDelete(One, Hide(DeleteAsync))).Documented("Monitoring", "Expires a silence", "The alerts that it has muted are announced.");

        // Routing reads the attributes of a handler. Those of an async method name its state machine, whose fields would load Tsdb.Monitoring.
        static RequestDelegate Hide(Func<HttpContext, Task> handler) => context => handler(context);

        static IEndpointConventionBuilder Reads(IEndpointConventionBuilder endpoint) =>
            endpoint.WithMetadata(RoutePolicy.TenantRead, AlertmanagerErrorForm.Instance);

        static IEndpointConventionBuilder Changes(IEndpointConventionBuilder endpoint) =>
            endpoint.WithMetadata(RoutePolicy.TenantRules, AlertmanagerErrorForm.Instance, MutatingEndpoint.Instance);
    }

    private static string IdOf(HttpContext context) => (string)context.Request.RouteValues["silenceID"]!;

    private static Rfc3339Time TimeOf(DateTimeOffset time) => new(time, Decimals: 3);

    private static string NameOf(SilenceState state) => state.ToString().ToLowerInvariant();

    private static ListedSilence Describe(Silence silence, DateTimeOffset now) => new(
        silence.Id, new SilenceStatus(NameOf(silence.StateAt(now))), TimeOf(silence.UpdatedAt),
        [.. silence.Matchers.Select(one => new SilenceMatcher(one.Name, one.Value, AlertMatchers.IsRegex(one), AlertMatchers.IsEqual(one)))],
        TimeOf(silence.StartsAt), TimeOf(silence.EndsAt), silence.CreatedBy, silence.Comment, new(silence.Annotations));

    // Within each state, the silence whose next or last change is nearest comes first.
    private static (SilenceState, TimeSpan) OrderOf(Silence silence, DateTimeOffset now) =>
        (silence.StateAt(now), ((silence.StateAt(now) == SilenceState.Pending ? silence.StartsAt : silence.EndsAt) - now).Duration());

    private static Silence Convert(PostedSilence? posted, DateTimeOffset now)
    {
        if (posted is not { Matchers: { } matchers, EndsAt: { } end })
        {
            throw new FormatException("it needs matchers and endsAt");
        }

        if (matchers.Length > MaxMatchers)
        {
            throw new FormatException($"it has more than {MaxMatchers} matchers");
        }

        return new Silence(posted.Id ?? "", Array.ConvertAll(matchers, MatcherOf), Truncate(posted.StartsAt?.Value ?? now), Truncate(end.Value))
        {
            CreatedBy = posted.CreatedBy ?? "",
            Comment = posted.Comment ?? "",
            Annotations = (posted.Annotations ?? []).ToDictionary(text => text.Key, text => text.Value ?? ""),
        };

        static DateTimeOffset Truncate(DateTimeOffset time) => DateTimeOffset.FromUnixTimeMilliseconds(time.ToUnixTimeMilliseconds());

        static LabelMatcher MatcherOf(SilenceMatcher? matcher) => matcher is { Name: { } name, Value: { } value }
            ? AlertMatchers.Create(name, value, matcher.IsRegex ?? false, matcher.IsEqual ?? true)
            : throw new FormatException("a matcher needs a name and a value");
    }

    private static async Task<PostedSilence?> ReadBodyAsync(HttpContext context)
    {
        if (context.Features.Get<IHttpMaxRequestBodySizeFeature>() is { IsReadOnly: false } size)
        {
            size.MaxRequestBodySize = MaxBodyBytes;
        }

        try
        {
            using JsonDocument body = await RequestBody.ReadJsonAsync(context);
            bool isTooLarge = JsonMarshal.GetRawUtf8Value(body.RootElement).Length > MaxBodyBytes; // if it was forwarded
            return isTooLarge
                ? throw new RequestException(StatusCodes.Status413PayloadTooLarge, $"The silence exceeds {MaxBodyBytes} bytes.")
                : body.Deserialize(MonitoringJson.Default.PostedSilence);
        }
        catch (JsonException error)
        {
            throw Invalid($"the JSON is malformed, or has a wrong value, at {error.Path ?? $"line {error.LineNumber + 1}"}");
        }
    }

    private static RequestException Invalid(string reason) => new(StatusCodes.Status400BadRequest, $"The silence is invalid: {reason}.");

    private static RequestException NotFound() => new(StatusCodes.Status404NotFound, "The silence does not exist.");

    private async Task<SilenceSet> ReadAsync(HttpContext context)
    {
        await Store.RefreshAsync(context.RequestAborted);
        StaleData.MarkLoss(context, context.Tenant().Database, StateKind.Silence);
        return Store.Of(context.Tenant().Id);
    }

    private async Task ListAsync(HttpContext context)
    {
        var parameters = RequestParameters.Of(context);
        LabelMatcher[] filter = AlertmanagerParameters.ReadFilter(parameters);
        SilenceState[] states = Array.FindAll(Enum.GetValues<SilenceState>(), state => AlertmanagerParameters.Includes(parameters, NameOf(state)));
        (SilenceSet silences, DateTimeOffset now) = (await ReadAsync(context), time.GetUtcNow());
        ListedSilence[] listed =
        [
            .. from silence in silences.KeptAt(now)
               where states.Contains(silence.StateAt(now))
               where filter.All(wanted => silence.Matchers.Any(matcher => AlertMatchers.AreSame(matcher, wanted)))
               orderby OrderOf(silence, now)
               select Describe(silence, now),
        ];
        await JsonOutput.RespondAsync(context, listed, MonitoringJson.Default.Silences);
    }

    private async Task GetAsync(HttpContext context)
    {
        (SilenceSet silences, DateTimeOffset now) = (await ReadAsync(context), time.GetUtcNow());
        await JsonOutput.RespondAsync(context, Describe(silences.Find(IdOf(context), now) ?? throw NotFound(), now), MonitoringJson.Default.Silence);
    }

    private async Task PostAsync(HttpContext context)
    {
        PostedSilence? body = await ReadBodyAsync(context);
        try
        {
            Silence posted = Convert(body, time.GetUtcNow());
            SilenceChange change = await Store.ChangeAsync(
                context.Tenant(),
                (present, now) => present.Post(posted, former: posted.Id is "" ? null : present.Find(posted.Id, now) ?? throw NotFound(), now),
                context.RequestAborted);
            await JsonOutput.RespondAsync(context, new SavedSilence(change.Saved[^1].Id), MonitoringJson.Default.SavedSilence);
        }
        catch (FormatException error)
        {
            throw Invalid(error.Message);
        }
    }

    private async Task DeleteAsync(HttpContext context) => await Store.ChangeAsync(
        context.Tenant(), (present, now) => present.Expire(present.Find(IdOf(context), now) ?? throw NotFound(), now), context.RequestAborted);
}
