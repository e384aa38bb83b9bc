using System.ComponentModel;
using Tsdb.AspNetCore.Access;
using Tsdb.AspNetCore.Endpoints.Documentation;
using Tsdb.AspNetCore.Errors;
using Tsdb.AspNetCore.Hosting;
using Tsdb.AspNetCore.Json;
using Tsdb.AspNetCore.Transport;
using Tsdb.AspNetCore.Transport.Requests;
using Tsdb.Embedded;
using Tsdb.Import.Tables.Mapping;
using Tsdb.Model.Duplicates;
using Tsdb.Model.Schema;

namespace Tsdb.AspNetCore.Endpoints.Import;

[Description("What a table does with a row that has the tags and time of another.")]
internal sealed record TableRule(
    [property: Description("overwrite, reject or keep; default if each interface has its own.")] string Rule,
    [property: Description("The rule of a post that states none.")] string RuleOfPosts,
    PostConflicts Conflicts);

/// <summary><c>/api/v1/tables/duplicates</c>: a table's own rule for rows with equal keys.</summary>
internal sealed class TableRuleEndpoints(IDatabaseHost host, ConflictingPosts conflicts) : IEndpoint
{
    private const string Path = "/api/v1/tables/duplicates";
    private const string Rule = "rule";
    private const string Default = "default";

    private static readonly AcceptedParameters Accepted = new("db");
    private static readonly DocumentedParameter[] Parameters =
        [new("db", "The database. Default: tsdb."), new(TableRequest.MeasurementParameter, "The table.") { IsRequired = true }];

    /// <inheritdoc/>
    public void Map(IEndpointRouteBuilder routes)
    {
        routes.MapGet(Path, GetAsync).WithMetadata(RoutePolicy.TenantRead, ErrorForm.Prometheus, Accepted)
            .Documented("Write", "Returns a table's rule for equal keys", "With the posts that this node has refused for lack of one.", Parameters);
        routes.MapPut(Path, PutAsync).WithMetadata(RoutePolicy.TenantDeletion, ErrorForm.Prometheus, Accepted, MutatingEndpoint.Instance)
            .Documented(
                "Write",
                "Sets a table's rule for equal keys",
                "It applies to the writes that state none. The table need not have rows yet, and stored rows do not change.",
                [.. Parameters, new(Rule, $"{RuleChoice.Spellings}; {Default} for that of each interface.") { IsRequired = true }])
            .WithStatuses(StatusCodes.Status204NoContent, StatusCodes.Status400BadRequest);
    }

    private static ImportedTable TableOf(HttpContext context, OpenDatabase open)
    {
        var parameters = RequestParameters.Of(context);
        string name = parameters.Text(TableRequest.MeasurementParameter);
        return LineSyntax.IsMeasurement(name)
            ? new ImportedTable(open, parameters.Find("db"), policy: null, name)
            : throw RequestException.InvalidParameter(TableRequest.MeasurementParameter, $"expected the name of a table, got \"{name}\"");
    }

    private Task GetAsync(HttpContext context)
    {
        OpenDatabase open = host.For(context).Open;
        ImportedTable table = TableOf(context, open);
        TsdbDuplicates? rule = table.ReadRule();
        string ofPosts = RuleChoice.NameOf(new RuleChoice(table.ReadSourceOfPosts()).In(rule));
        var body = new TableRule(rule is { } own ? RuleChoice.NameOf(own) : Default, ofPosts, conflicts.Of(open.Tenant.Id, table));
        return JsonOutput.RespondAsync(context, body, TableJson.Default.TableRule);
    }

    private async Task PutAsync(HttpContext context)
    {
        OpenDatabase open = host.For(context).Open;
        ImportedTable table = TableOf(context, open);
        string text = RequestParameters.Of(context).Text(Rule);
        TsdbDuplicates? rule = text == Default
            ? null
            : RuleChoice.ParseRule(text) ?? throw RequestException.InvalidParameter(Rule, $"expected {Default}, {RuleChoice.Spellings}, got \"{text}\"");
        await table.SaveRuleAsync(rule, context.RequestAborted);
        conflicts.Forget(open.Tenant.Id, table);
        context.Response.StatusCode = StatusCodes.Status204NoContent;
    }
}
