using System.CommandLine;
using System.CommandLine.Parsing;
using Spectre.Console;
using Tsdb.Model.Placement;
using Tsdb.Tool.Display;
using Tsdb.Tool.Http;

namespace Tsdb.Tool.Verbs;

/// <summary>Options that take the address of a server.</summary>
internal static class ServerOption
{
    /// <summary>The address of a server on this machine with default settings.</summary>
    public static Uri Local { get; } = new("http://127.0.0.1:9201");

    /// <summary>An option that takes an http or https address.</summary>
    /// <param name="name">The option's name.</param>
    /// <param name="description">What the server is for.</param>
    /// <param name="defaultValue">The address when none is given; null for none.</param>
    /// <param name="takesParameters">True if the verb sends the parameters of the address. Otherwise they are ignored with a notice.</param>
    public static Option<Uri?> Create(string name, string description, Uri? defaultValue = null, bool takesParameters = false)
    {
        var option = new Option<Uri?>(name)
        {
            Description = description,
            HelpName = "url",
            CustomParser = result =>
            {
                string text = result.Tokens[0].Value;
                if (Uri.TryCreate(text, UriKind.Absolute, out Uri? uri) && uri.Scheme is "http" or "https")
                {
                    if (uri.Query.Length > 1 && !takesParameters)
                    {
                        LoadProgress.Console.WriteLine($"The parameters in the URL of {name} are ignored. Use the command's options instead.");
                        return new UriBuilder(uri) { Query = "" }.Uri;
                    }

                    return uri;
                }

                string typed = (result.Parent as OptionResult)?.IdentifierToken?.Value ?? name; // it may be an alias
                result.AddError($"{typed} must be a URL such as http://127.0.0.1:9201, not \"{text}\".");
                return null;
            },
        };
        if (defaultValue is not null)
        {
            option.DefaultValueFactory = _ => defaultValue;
        }

        return option;
    }

    /// <summary>The access token, on every verb.</summary>
    public static Option<string?> Token { get; } = new("--token")
    {
        Description = $"Access token, if the server requires authentication [default: {ServerConnection.TokenVariable}]",
        Recursive = true,
    };

    /// <summary>The tenant. Only tenant-scoped verbs have it: others would ignore it and affect all tenants.</summary>
    public static Option<string?> Tenant { get; } = new("--tenant")
    {
        Description = $"Tenant, if the access token allows several [default: {ServerConnection.TenantVariable}]",
    };

    /// <summary>Gives a verb the option <see cref="Tenant"/>.</summary>
    public static Command ForTenant(this Command verb)
    {
        verb.Add(Tenant);
        return verb;
    }

    /// <summary>Rejects direct writes to a directory for a tenant: the samples would go to the default tenant.</summary>
    /// <exception cref="FormatException">A tenant is named.</exception>
    public static void RejectTenantForDirectory()
    {
        if (ServerConnection.SelectedTenant is not (null or TenantId.DefaultName))
        {
            throw new FormatException(
                $"Samples of tenant {ServerConnection.SelectedTenant} must be sent to a server (--to), which enforces the tenant's limits.");
        }
    }

    /// <summary>The option of verbs that administer a server.</summary>
    public static Option<Uri?> CreateForAdmin() => Create("--server", "Server URL", Local);

    /// <summary>The option of verbs that any node of a cluster accepts.</summary>
    public static Option<Uri?> CreateForCluster() => Create("--server", "URL of a cluster node", Local);
}
