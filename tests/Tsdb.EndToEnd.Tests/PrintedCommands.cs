using System.Text.RegularExpressions;
using Tsdb.Testing.Files;

namespace Tsdb.EndToEnd.Tests;

/// <summary>Runs the commands of a documentation page in a clone, as a new user with an empty NuGet cache.</summary>
/// <remarks>
/// The default package source is the local package cache instead of nuget.org, so no network is needed. Only <c>dotnet pack</c> is not run verbatim: it would
/// recompile everything, so the project's packages from the tested build are copied instead.
/// </remarks>
internal sealed partial class PrintedCommands : IDisposable
{
    private readonly TemporaryDirectory _root = new();
    private readonly Dictionary<string, string> _environment;
    private readonly string _packed;

    /// <summary>Creates the user's home directory and NuGet configuration.</summary>
    /// <param name="packed">The directory with the output of <c>dotnet pack</c>, under each project's path.</param>
    public PrintedCommands(string packed)
    {
        _packed = packed;
        WorkingDirectory = Directory.CreateDirectory(_root["clone"]).FullName;
        string home = _root["home"];
        _environment = new()
        {
            ["HOME"] = home,
            ["DOTNET_CLI_HOME"] = home,
            ["APPDATA"] = Path.Combine(home, ".nuget"),
            ["NUGET_PACKAGES"] = _root["empty-cache"],
            ["DOTNET_ADD_GLOBAL_TOOLS_TO_PATH"] = "false",
            ["DOTNET_GENERATE_ASPNET_CERTIFICATE"] = "false",
        };
        File.WriteAllText(Path.Combine(Directory.CreateDirectory(Path.Combine(home, ".nuget", "NuGet")).FullName, "NuGet.Config"), $"""
            <configuration>
              <packageSources>
                <clear />
                <add key="nuget.org" value="{MachineCache}" />
              </packageSources>
            </configuration>
            """);
    }

    /// <summary>The working directory of the next command.</summary>
    public string WorkingDirectory { get; private set; }

    /// <summary>The directory of the user's global tools.</summary>
    public string ToolDirectory => Path.Combine(_root["home"], ".dotnet", "tools");

    private static string MachineCache => Environment.GetEnvironmentVariable("NUGET_PACKAGES")
        ?? Path.Combine(Environment.GetFolderPath(Environment.SpecialFolder.UserProfile), ".nuget", "packages");

    /// <summary>The <c>dotnet</c> and <c>cd</c> commands of the console block of a page that starts with <c>dotnet pack</c>.</summary>
    public static string[] InstallLinesOf(string page) =>
    [
        .. Blocks(page, "console").Single(block => block.StartsWith("$ dotnet pack", StringComparison.Ordinal)).Split('\n')
            .Where(line => line.StartsWith("$ dotnet ", StringComparison.Ordinal) || line.StartsWith("$ cd ", StringComparison.Ordinal))
            .Select(line => line[2..]),
    ];

    /// <summary>The code blocks of a page in one language.</summary>
    public static IEnumerable<string> Blocks(string page, string language) => CodeBlock()
        .Matches(File.ReadAllText(Path.Combine(RepositoryPaths.Root, page)))
        .Where(block => block.Groups["language"].Value == language)
        .Select(block => block.Groups["code"].Value);

    /// <summary>Runs a command; fails the test unless it succeeds.</summary>
    /// <returns>The command's stdout.</returns>
    public async Task<string> RunAsync(string line)
    {
        switch (line.Split(' ').Select(word => word.Trim('"').Replace("$PWD", WorkingDirectory, StringComparison.Ordinal)).ToArray())
        {
            case ["cd", string directory]:
                WorkingDirectory = Path.GetFullPath(directory, WorkingDirectory);
                return "";
            case ["dotnet", "pack", string project, "-c", "Release", "-o", string output]:
                string target = Directory.CreateDirectory(Path.Combine(WorkingDirectory, output)).FullName;
                Array.ForEach(Directory.GetFiles(Path.Combine(_packed, project)), file => File.Copy(file, Path.Combine(target, Path.GetFileName(file))));
                return "";
            case ["dotnet", not "pack", ..] words:
                return await DotnetCommand.RunAsync(WorkingDirectory, _environment, words[1..]);
            default:
                throw new NotSupportedException($"This test cannot run: {line}");
        }
    }

    /// <inheritdoc/>
    public void Dispose() => _root.Dispose();

    [GeneratedRegex(@"^```(?<language>\w+)\n(?<code>.*?)^```", RegexOptions.Multiline | RegexOptions.Singleline)]
    private static partial Regex CodeBlock();
}
