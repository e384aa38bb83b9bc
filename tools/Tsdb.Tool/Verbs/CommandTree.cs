using System.CommandLine;
using System.CommandLine.Help;

namespace Tsdb.Tool.Verbs;

/// <summary>All verbs of <c>tsdb</c>, and the options they have in common.</summary>
internal static class CommandTree
{
    private const string Server = "--server";

    /// <summary>Builds the tree.</summary>
    public static RootCommand Create()
    {
        var root = new RootCommand("Command-line tool for TsdbServer.")
        {
            GenerateVerb.Create().ForTenant(),
            ImportVerb.Create().ForTenant(),
            ImportInfluxDbVerb.Create().ForTenant(),
            ImportPrometheusVerb.Create().ForTenant(),
            MappingVerb.Create(),
            DuplicatesVerb.Create(),
            ExportVerb.Create().ForTenant(),
            QueryVerb.Create().ForTenant(),
            RulesVerb.Create(),
            ScrapeVerb.Create(),
            InspectVerb.Create(),
            VerifyVerb.Create(),
            RepairVerb.Create(),
            BackupVerb.Create(),
            BackupsVerb.Create(),
            RestoreVerb.Create(),
            ClusterVerb.Create(),
            RetentionVerb.Create(),
            TierVerb.Create(),
            ForwardVerb.Create(),
            TokenVerb.Create(),
            TenantVerb.Create(),
            CertificateVerb.Create(),
            ServerOption.Token,
        };
        root.Options.OfType<HelpOption>().Single().Action = new GroupedHelpAction();
        AddServerOption(root, "tsdb");
        return root;
    }

    // A verb that cannot use a server rejects the option with the reason: ignoring it would suggest that the server's data was verified or restored.
    private static void AddServerOption(Command command, string path)
    {
        foreach (Command subcommand in command.Subcommands)
        {
            AddServerOption(subcommand, $"{path} {subcommand.Name}");
        }

        if (command.Subcommands.Count > 0 || command.Options.Any(option => option.Name == Server || option.Aliases.Contains(Server)))
        {
            return;
        }

        if (command.Options.FirstOrDefault(option => option.Name == "--to") is { } destination)
        {
            destination.Aliases.Add(Server);
            return;
        }

        var rejected = new Option<string?>(Server) { Hidden = true };
        rejected.Validators.Add(result => result.AddError(
            $"{path} works on files and does not contact a server: run it without {Server}, on a machine that has access to the files."));
        command.Options.Add(rejected);
    }
}
