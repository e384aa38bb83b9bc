using Microsoft.AspNetCore.Http.Features;
using Tsdb.AspNetCore.Access;
using Tsdb.AspNetCore.Endpoints;
using Tsdb.AspNetCore.Endpoints.Documentation;
using Tsdb.AspNetCore.Errors;
using Tsdb.AspNetCore.Tenants;
using Tsdb.AspNetCore.Transport;
using Tsdb.AspNetCore.Transport.Requests;
using Tsdb.Model.Time;
using Tsdb.Rules.Files;
using Tsdb.Rules.Yaml;
using Tsdb.Server.Configuration;
using Tsdb.Server.Monitoring;
using Tsdb.Server.Ruler;
using Tsdb.Storage.State;
using Tsdb.Storage.StateFiles.Formats;

namespace Tsdb.Server.Endpoints.Monitoring;

/// <summary><c>/config/v1/rules</c>: the ruler API of Mimir, through which Grafana and mimirtool edit a tenant's rule groups.</summary>
internal sealed class RulerEndpoints(RuleStore store, RuleService rules, ServerOptions options) : IEndpoint
{
    private const int MaxGroupBytes = 1 << 20;
    private const int MaxTenantBytes = 16 << 20;
    private const int MemoryPerByte = 16; // of a parsed group
    private const int MaxNameLength = 1024; // namespace and name become a label value
    private const string NoGroup = "group does not exist"; // Grafana looks for this text
    private const string ReadOnly = "The groups of a rule file are read-only.";

    private static readonly DocumentedParameter CreateOnly = new("create_only", "true to get 409 instead of replacing a group.");

    private static readonly DocumentedParameter Version = new(
        "version", "The version that /api/v1/rules lists for the group. The request fails with 409 if the group has been changed since.");

    private static readonly DocumentedBody Body = new(
        ["application/yaml"], "One group of a rule file, regardless of the content type.", "name: example\nrules:\n- record: job:up:sum\n  expr: sum(up)\n");

    /// <inheritdoc/>
    public void Map(IEndpointRouteBuilder routes)
    {
        // Grafana uses the first root, and mimirtool the second.
        foreach ((string root, bool isAsEvaluated) in (ReadOnlySpan<(string, bool)>)[("/config/v1/rules", true), ("/prometheus/config/v1/rules", false)])
        {
            RequestDelegate get = context => GetAsync(context, isAsEvaluated);
            Reads(routes.MapGet(root, get), "Lists the groups of the ruler API", isAsEvaluated);
            Reads(routes.MapGet(root + "/{namespace}", get), "Lists the groups of a namespace", isAsEvaluated);
            Reads(routes.MapGet(root + "/{namespace}/{group}", get), "Returns a group", isAsEvaluated);
            Changes(routes.MapPost(root + "/{namespace}", PostAsync), "Creates or replaces a group", CreateOnly, Version).WithBody(Body);
            Changes(routes.MapDelete(root + "/{namespace}", DeleteAsync), "Deletes a namespace");
            Changes(routes.MapDelete(root + "/{namespace}/{group}", DeleteAsync), "Deletes a group", Version);
        }

        static void Reads(IEndpointConventionBuilder endpoint, string summary, bool isAsEvaluated) => endpoint
            .WithMetadata(RoutePolicy.TenantRead, ErrorForm.Plain)
            .Documented("Monitoring", summary, isAsEvaluated
                ? "As YAML, in agreement with /api/v1/rules: with the groups of rule files, and with the labels of a group on its rules."
                : "As YAML, as they were posted. The groups of rule files are not included.");

        static IEndpointConventionBuilder Changes(IEndpointConventionBuilder endpoint, string summary, params DocumentedParameter[] parameters) => endpoint
            .WithMetadata(RoutePolicy.TenantRules, ErrorForm.Plain, MutatingEndpoint.Instance)
            .Documented("Monitoring", summary, "The change is durable and replicated before the response. The alerts of a removed rule expire.", parameters);
    }

    // The server decodes everything in a path but the slash.
    private static string? RouteValue(HttpContext context, string name) =>
        ((string?)context.Request.RouteValues[name])?.Replace("%2F", "/", StringComparison.OrdinalIgnoreCase);

    private static Func<StoredGroup, bool> Selection(HttpContext context)
    {
        (string? space, string? name) = (RouteValue(context, "namespace"), RouteValue(context, "group"));
        return group => (space ?? group.Namespace) == group.Namespace && (name ?? group.Name) == group.Name;
    }

    private static RequestException Invalid(string reason) => new(StatusCodes.Status400BadRequest, reason);

    private static RequestException Outdated() =>
        new(StatusCodes.Status409Conflict, "The group has been changed or deleted since that version was read.");

    private static void CheckLimit(Tenant tenant, TenantLimit limit, int count, string what)
    {
        if (tenant.Limits.TryGetValue(limit, out long max) && count > max)
        {
            throw Invalid($"{count} {what} exceed the tenant's maximum of {max} (limit {limit.Name}).");
        }
    }

    private static async Task<string> ReadBodyAsync(HttpContext context)
    {
        if (context.Features.Get<IHttpMaxRequestBodySizeFeature>() is { IsReadOnly: false } size)
        {
            size.MaxRequestBodySize = MaxGroupBytes;
        }

        return await RequestBody.ReadTextAsync(context, factor: 32); // text, nodes and syntax trees
    }

    // Grafana shows a group that only /api/v1/rules has as being deleted.
    private IEnumerable<StoredGroup> FileGroups(string tenant, Func<StoredGroup, bool> isSelected) =>
        from loaded in rules.FileGroupsOf(tenant)
        let named = new StoredGroup(tenant, loaded.File, loaded.Name, "")
        where loaded.Rules.Count > 0 && isSelected(named)
        select named with { Yaml = RuleGroupWriter.Write(loaded, rule => rule.Query) };

    // Grafana matches the rules of both lists by their labels, and drops the labels of a group when it saves one.
    private StoredGroup WithGroupLabelsOnRules(StoredGroup stored) =>
        rules.Find(stored) is { } parsed && parsed.Source.Entries!.Any(entry => entry.Key.Text == "labels")
            ? stored with { Yaml = RuleGroupWriter.Write(parsed, rule => rule.Expression) }
            : stored;

    private async Task GetAsync(HttpContext context, bool isAsEvaluated)
    {
        await store.EnsureCurrentAsync(context.RequestAborted);
        StaleData.MarkLoss(context, context.Tenant().Database, StateKind.RuleGroup);
        IEnumerable<StoredGroup> stored = store.Current.GetValueOrDefault(context.Tenant().Name, []).Where(Selection(context));
        IEnumerable<StoredGroup> fromFiles = FileGroups(context.Tenant().Name, Selection(context));
        StoredGroup[] groups = [.. isAsEvaluated ? fromFiles.Concat(stored.Select(WithGroupLabelsOnRules)) : stored];
        string yaml = RouteValue(context, "group") is not null
            ? groups.FirstOrDefault()?.Yaml ?? throw new RequestException(StatusCodes.Status404NotFound, NoGroup)
            : string.Concat(groups.GroupBy(group => group.Namespace).Select(space => $"{YamlWriter.Quote(space.Key)}:\n" + string.Concat(
                space.Select(group => $"- {group.Yaml.TrimEnd('\n').Replace("\n", "\n  ", StringComparison.Ordinal)}\n"))).DefaultIfEmpty("{}\n"));
        context.Response.ContentType = "application/yaml";
        await context.Response.WriteAsync(yaml, context.RequestAborted);
    }

    private async Task PostAsync(HttpContext context)
    {
        (Tenant tenant, string space) = (context.Tenant(), RouteValue(context, "namespace")!);
        bool isCreateOnly = RequestParameters.Of(context).Flag(CreateOnly.Name);
        string? version = RequestParameters.Of(context).Find(Version.Name);
        var reader = new RuleFileReader(space, options.Query.Engine.Features);
        RuleGroup group = reader.ReadGroup(await ReadBodyAsync(context), tenant.Name) is { } read && reader.Errors.Count == 0
            ? read
            : throw Invalid(string.Join('\n', reader.Errors));
        Check(tenant, group);
        var posted = new StoredGroup(tenant.Name, space, group.Name, YamlWriter.Write(group.Source));
        await ChangeAsync(context, present =>
        {
            // A version identifies the group that is replaced, so the posted one may have another name.
            StoredGroup? namesake = Array.Find(present, other => other.Name == group.Name && other.Namespace == space);
            StoredGroup? replaced = version is null
                ? namesake
                : Array.Find(present, other => other.Namespace == space && RuleStore.VersionOf(other) == version) ?? throw Outdated();
            if (namesake is not null && (isCreateOnly || namesake != replaced))
            {
                throw new RequestException(StatusCodes.Status409Conflict, $"The group {group.Name} exists. Choose another name.");
            }

            StoredGroup[] others = [.. present.Where(other => other != replaced)];
            if (replaced is null)
            {
                CheckLimit(tenant, TenantLimit.RuleGroups, others.Length + 1, "groups");
            }

            long maxBytes = Math.Min(MaxTenantBytes, (tenant.QueryMemory?.MaxBytes ?? long.MaxValue) / MemoryPerByte);
            string key = group.Key;
            return others.Any(other => key.EndsWith(other.Name, StringComparison.Ordinal) && $"{other.Namespace};{other.Name}" == key)
                    ? throw Invalid($"Another group has the rule_group label {key}.")
                : others.Sum(other => (long)other.Yaml.Length) + posted.Yaml.Length > maxBytes
                    ? throw Invalid($"The tenant's groups exceed {maxBytes} bytes: 16 MiB, or 1/{MemoryPerByte} of the limit {TenantLimit.QueryBytes.Name}.")
                : (replaced is null ? [] : [replaced], posted);
        });
    }

    private Task DeleteAsync(HttpContext context)
    {
        Func<StoredGroup, bool> isSelected = Selection(context);
        string? version = RequestParameters.Of(context).Find(Version.Name);
        return ChangeAsync(context, present =>
        {
            StoredGroup[] selected = [.. present.Where(isSelected)];
            if (selected is [])
            {
                string missing = RouteValue(context, "group") is null ? "group namespace does not exist" : NoGroup;
                throw FileGroups(context.Tenant().Name, isSelected).Any() ? Invalid(ReadOnly) : new RequestException(StatusCodes.Status404NotFound, missing);
            }

            return version is null || selected.All(group => RuleStore.VersionOf(group) == version) ? (selected, null) : throw Outdated();
        });
    }

    private void Check(Tenant tenant, RuleGroup group)
    {
        CheckLimit(tenant, TenantLimit.RulesPerGroup, group.Rules.Count, "rules in a group");
        TimeSpan minInterval = RuleService.MinIntervalOf(tenant);
        string? reason =
            group.Rules.Count == 0 ? "A group needs at least one rule."
            : group.Key.Length > MaxNameLength ? $"The namespace and the name exceed {MaxNameLength} characters."
            : group.Source.Size > MaxGroupBytes ? "The group exceeds 1 MiB with its aliases expanded."
            : group.Interval < minInterval
                ? $"The interval is below the tenant's minimum of {PrometheusDuration.Format(minInterval)} (limit {TenantLimit.RuleInterval.Name})."
            : rules.FileGroupsOf(tenant.Name).Any(other => other.File == group.File || other.Key == group.Key) ? ReadOnly
            : null;
        if (reason is not null)
        {
            throw Invalid(reason);
        }
    }

    private async Task ChangeAsync(HttpContext context, Func<StoredGroup[], (StoredGroup[] Removed, StoredGroup? Added)> change)
    {
        Tenant tenant = context.Tenant();
        await store.ChangeAsync(tenant, present => tenant.IsBeingDeleted ? throw Invalid("The tenant was deleted.") : change(present), context.RequestAborted);
        rules.Update();
        context.Response.StatusCode = StatusCodes.Status202Accepted;
        context.Response.ContentType = "application/json";
        await context.Response.WriteAsync("""{"status":"success"}""", context.RequestAborted);
    }
}
