using Tsdb.EndToEnd.Tests.Clients;
using Tsdb.Testing.Files;

namespace Tsdb.EndToEnd.Tests.Examples;

/// <summary>Runs the console blocks of a guide in bash, with the addresses of a test, and keeps the variables that they export.</summary>
/// <param name="directory">The working directory.</param>
/// <param name="serverUrl">Replaces the default address of the server.</param>
internal sealed class GuideShell(string directory, string serverUrl)
{
    private readonly string _variables = Path.Combine(directory, "variables");

    /// <summary>Returns the output of a block's commands, and the output that the guide prints.</summary>
    public async Task<(string Actual, string Printed)> RunAsync(string block)
    {
        ILookup<bool, string> lines = block.Split('\n', StringSplitOptions.RemoveEmptyEntries).ToLookup(line => line is ['$', ' ', ..]);
        string commands = string.Join('\n', lines[true].Select(line => line[2..])).Replace("http://127.0.0.1:9201", serverUrl, StringComparison.Ordinal);
        return (await ExecuteAsync(commands), string.Join('\n', lines[false]));
    }

    public async Task<string> ExecuteAsync(string commands)
    {
        string script = $$"""
            set -e; touch "{{_variables}}"; . "{{_variables}}"
            tsdb() { dotnet "{{RepositoryPaths.ProgramOf("tools/Tsdb.Tool", "tsdb.dll")}}" "$@" --server {{serverUrl}} 2> /dev/null; }
            curl() { command curl --silent "$@"; }
            {{commands}}
            export -p > "{{_variables}}"
            """;
        (int exitCode, string output) = await ClientProgram.RunAsync(directory, ClientProgram.PathOf("bash"), "-c", script);
        Assert.That(exitCode, Is.Zero, $"{commands}\n{output}");
        return output.ReplaceLineEndings("\n").Trim();
    }
}
