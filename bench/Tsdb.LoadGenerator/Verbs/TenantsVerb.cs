using System.CommandLine;
using Tsdb.LoadGenerator.Tenants;

namespace Tsdb.LoadGenerator.Verbs;

/// <summary><c>loadgen tenants</c>: what tokens and tenants cost, and what a tenant beyond its limits does to the others.</summary>
internal static class TenantsVerb
{
    /// <summary>Describes the verb.</summary>
    public static Command Create()
    {
        var what = new Argument<string>("what") { Description = "What is compared" };
        what.AcceptOnlyFromAmong("token", "many", "flood");
        var server = new Option<string>("--server") { Description = "The server's program, which is started on folders of its own", Required = true };
        var pairs = new Option<int>("--pairs") { Description = "How often both sides are measured, by turns", DefaultValueFactory = _ => 10 };
        var command = new Command("tenants", "Measures servers with tokens and tenants against those without.") { what, server, pairs };
        command.SetAction(parsed =>
        {
            Action<string, int> run = parsed.GetValue(what) switch { "token" => TokenRun.Run, "many" => ManyTenantsRun.Run, _ => FloodRun.Run };
            run(parsed.GetValue(server)!, parsed.GetValue(pairs));
        });
        return command;
    }
}
