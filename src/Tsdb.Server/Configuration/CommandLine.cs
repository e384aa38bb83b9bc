using System.Collections;
using System.CommandLine;
using System.CommandLine.Help;
using System.CommandLine.Parsing;
using Tsdb.Embedded.Configuration;

namespace Tsdb.Server.Configuration;

/// <summary>The command line: one option per setting, <c>--config</c>, and the flags of Prometheus.</summary>
internal sealed class CommandLine
{
    private readonly RootCommand _root = [];
    private readonly Option<string> _config = new("--config");
    private readonly Dictionary<Setting, Option<string[]>> _options = [];
    private readonly IDictionary _variables;

    /// <summary>Builds the options from <see cref="Settings"/>.</summary>
    /// <param name="variables">The environment variables.</param>
    public CommandLine(IDictionary variables)
    {
        _variables = variables;
        _root.Options.Add(_config);
        foreach (Setting setting in Settings.All)
        {
            var option = new Option<string[]>(setting.Option)
            {
                Arity = setting.IsFlag ? ArgumentArity.ZeroOrMore : ArgumentArity.OneOrMore,
                AllowMultipleArgumentsPerToken = false,
            };
            _options.Add(setting, option);
            _root.Options.Add(option);
        }
    }

    /// <summary>How the server was called.</summary>
    public ProgramName Program { get; init; }

    /// <summary>Reads the settings and runs <paramref name="serve"/>, handles <c>--help</c> and <c>--version</c>, or prints an error.</summary>
    /// <returns>The exit code: 0, or 1 for invalid arguments or settings.</returns>
    public async Task<int> RunAsync(string[] arguments, Func<ServerOptions, SettingFile?, Task<int>> serve, TextWriter errors)
    {
        try
        {
            return await RunAsync(new PrometheusCommandLine(arguments), serve, errors);
        }
        catch (SettingException error)
        {
            await errors.WriteLineAsync(error.Message);
            return 1;
        }
    }

    private async Task<int> RunAsync(PrometheusCommandLine prometheus, Func<ServerOptions, SettingFile?, Task<int>> serve, TextWriter errors)
    {
        ParseResult result = _root.Parse(prometheus.Others);
        string? unknown = UnknownOptionAfterAFlag(result) ?? result.UnmatchedTokens.ElementAtOrDefault(0);
        if (result.Errors.Count > 0 || (unknown is not null && result.Action is not HelpAction))
        {
            await errors.WriteLineAsync(unknown is not null
                ? UnknownArgumentMessage(unknown)
                : string.Join(' ', result.Errors.Select(error => error.Message)) + " See --help.");
            return 1;
        }

        // The library's help cannot group options.
        if (result.Action is HelpAction)
        {
            await Console.Out.WriteAsync(HelpText.Format(RootCommand.ExecutableName));
            return 0;
        }

        _root.SetAction(async (parsed, _) =>
        {
            try
            {
                SettingFile? file = parsed.GetValue(_config) is { } path ? SettingFile.Read(path) : null;
                var environment = SettingLayer.OfEnvironment(_variables);
                foreach (string warning in environment.Warnings)
                {
                    await errors.WriteLineAsync(warning, CancellationToken.None);
                }

                return await serve(prometheus.Read(Layers(parsed, file, environment), Program), file);
            }
            catch (SettingException error)
            {
                await errors.WriteLineAsync(error.Message, CancellationToken.None);
                return 1;
            }
        });

        // The host handles Ctrl-C and SIGTERM itself, and may need longer than the library would wait.
        return await result.InvokeAsync(new InvocationConfiguration { ProcessTerminationTimeout = null });
    }

    // The parser takes whatever follows a flag for its value, unless that is a known option.
    private string? UnknownOptionAfterAFlag(ParseResult parsed) => _options.Where(option => option.Key.IsFlag)
        .SelectMany(option => parsed.GetResult(option.Value)?.Tokens ?? [])
        .FirstOrDefault(token => token.Value.StartsWith('-'))?.Value;

    private static string UnknownArgumentMessage(string argument)
    {
        // It may be the URL of a webhook.
        argument = argument.Split("://", 2) is [string scheme, _] ? $"{scheme}://..." : argument;
        string name = argument.Split('=')[0];
        if (name.Contains('.', StringComparison.Ordinal) && name.StartsWith('-') && PrometheusFlags.Resembling(name.TrimStart('-')) is { } flag)
        {
            return $"Unknown option {name}. Did you mean --{flag.Name}?";
        }

        return name.StartsWith('-')
            ? $"Unknown option {name}. {SettingNames.Suggestion(name, setting => setting.Option)}"
            : $"Unexpected argument \"{argument}\". See --help.";
    }

    private List<SettingLayer> Layers(ParseResult parsed, SettingFile? file, SettingLayer environment)
    {
        List<SettingLayer> layers = [];
        string own = Path.Combine(AppContext.BaseDirectory, "appsettings.json");
        if (File.Exists(own))
        {
            layers.Add(SettingLayer.OfFile(SettingFile.Read(own)));
        }

        if (file is not null)
        {
            layers.Add(SettingLayer.OfFile(file));
        }

        layers.Add(environment);
        layers.Add(SettingLayer.OfOptions(_options.Where(option => parsed.GetResult(option.Value) is not null)
            .Select(option => (option.Key, Values(option.Key, parsed.GetResult(option.Value)!)))));
        return layers;
    }

    private static IReadOnlyList<string> Values(Setting setting, OptionResult result) =>
        setting.IsFlag && result.Tokens.Count == 0 ? ["true"] : [.. result.Tokens.Select(token => token.Value)];
}
