using System.Text.RegularExpressions;
using Microsoft.CodeAnalysis.CSharp;
using Microsoft.CodeAnalysis.CSharp.Syntax;
using Tsdb.Testing.Files;

namespace Tsdb.EndToEnd.Tests.Examples;

/// <summary>A C# block of the manual, and its translation to a subclass of <see cref="ExampleContext"/>.</summary>
/// <param name="Page">The path of its page in the repository.</param>
/// <param name="Index">Its position among the page's examples.</param>
/// <param name="Code">Its text.</param>
internal sealed partial record Example(string Page, int Index, string Code)
{
    private const string ContributorGuide = "src/Tsdb.Query/README.md"; // quotes internal code
    private const string ClientAsInterface = "ITsdb db = new TsdbClient";
    private const string EitherAsInterface = "ITsdb db = Database is Tsdb.Embedded.TimeSeriesDatabase "
        + "? await Tsdb.Embedded.TimeSeriesDatabase.OpenTemporaryAsync() : new TsdbClient";

    // Those of a web project with the packages. A complete program gets no others.
    private const string ImplicitUsings = """
        using System; using System.Collections.Generic; using System.IO; using System.Linq; using System.Threading; using System.Threading.Tasks;
        using Microsoft.AspNetCore.Builder; using Microsoft.Extensions.DependencyInjection; using Microsoft.Extensions.Hosting;
        """;

    private const string FragmentUsings = """
        using Aspire.Hosting; using Tsdb; using Tsdb.Client; using Tsdb.Embedded; using Tsdb.InfluxQL; using Tsdb.Model.Placement; using Tsdb.Model.Schema;
        using Tsdb.Query.Results; using Tsdb.Rules;
        """;

    public static IReadOnlyList<Example> All { get; } =
    [
        .. from path in Pages().Order(StringComparer.Ordinal)
           let page = Path.GetRelativePath(RepositoryPaths.Root, path).Replace('\\', '/')
           where page != ContributorGuide
           from block in Block().Matches(File.ReadAllText(path).ReplaceLineEndings("\n")).Index()
           select new Example(page, block.Index, block.Item.Groups["code"].Value),
    ];

    /// <summary>Nested in that of the page's previous example, whose types it can therefore use or replace.</summary>
    public string Namespace =>
        $"Page{string.Concat(Page.Where(char.IsAsciiLetterOrDigit))}{string.Concat(Enumerable.Range(0, Index + 1).Select(index => $".E{index}"))}";

    /// <summary>True if it uses <c>db</c> as an <see cref="ITsdb"/>, which may be the library or the client.</summary>
    public bool ClaimsBoth => Code.Contains(ClientAsInterface, StringComparison.Ordinal) || (!IsAboutLibrary && !IsProgram && DatabaseUse().IsMatch(Code));

    public bool NeedsServer => ((string[])["TsdbClient", "AddOtlpExporter", "Forward"]).Any(name => Code.Contains(name, StringComparison.Ordinal));

    /// <summary>The comments after <c>Console.WriteLine</c>, without timestamps.</summary>
    public IEnumerable<string> ExpectedOutput => Output().Matches(Code).Select(match => match.Groups[1].Value.Split(" @ ")[0]);

    public IEnumerable<string> Routes => Route().Matches(Code).Select(match => match.Groups[1].Value);

    private bool IsAboutLibrary => Page is "docs/dotnet/embedded.md" or "docs/operating/tenants.md";

    private bool IsProgram => ProgramStart().IsMatch(Code);

    /// <summary>Returns the source of the class <c>Program</c>. It uses the test's directories and servers, and does not block in <c>Run</c>.</summary>
    public string ToSource()
    {
        CompilationUnitSyntax unit = SyntaxFactory.ParseCompilationUnit(Code
            .Replace("\"data\"", "directory", StringComparison.Ordinal)
            .Replace("\"http://127.0.0.1:9201", "ServerUrl + \"", StringComparison.Ordinal)
            .Replace("http://127.0.0.1:9201", "\" + ServerUrl + \"", StringComparison.Ordinal)
            .Replace("AddOtlpExporter()", "AddOtlpExporter(ExportToServer)", StringComparison.Ordinal)
            .Replace(ClientAsInterface, EitherAsInterface, StringComparison.Ordinal)
            .Replace("app.Run();", "App = app;", StringComparison.Ordinal));
        Assert.That(unit.GetDiagnostics(), Is.Empty, Code);
        bool isAppHost = Page.Contains("aspire", StringComparison.OrdinalIgnoreCase);
        string database = IsAboutLibrary ? "Tsdb.Embedded.TimeSeriesDatabase" : "Tsdb.ITsdb";
        return $$"""
            {{ImplicitUsings}}{{(IsProgram ? "" : FragmentUsings)}}{{unit.Usings}}
            namespace {{Namespace}};

            class Program : {{typeof(ExampleContext).FullName}}
            {
                {{database}} db => ({{database}})Database;
                {{(isAppHost ? "IDistributedApplicationBuilder builder => AppHost;" : "WebApplicationBuilder builder => Builder;")}}
                WebApplication app => App;
                Microsoft.AspNetCore.Mvc.Testing.WebApplicationFactory<{{typeof(ExampleContext).FullName}}> factory => Factory;
                string[] args => Arguments();
                string directory => DataDirectory;
                CancellationToken stop => Console.HasOutput;
                Tsdb.Rules.IAlertSink sink => Moq.Mock.Of<Tsdb.Rules.IAlertSink>();
                string yaml => "groups: [{ name: all, rules: [{ alert: Down, expr: up == 0 }] }]";

                protected override async Task ExecuteAsync()
                {
            {{string.Concat(unit.Members.OfType<GlobalStatementSyntax>().Select(statement => statement.ToFullString()))}}
                }
            }

            {{string.Concat(unit.Members.Where(member => member is not GlobalStatementSyntax).Select(type => type.ToFullString()))}}
            """;
    }

    private static IEnumerable<string> Pages() =>
        Directory.GetDirectories(Path.Combine(RepositoryPaths.Root, "src")).Concat(Directory.GetDirectories(Path.Combine(RepositoryPaths.Root, "tools")))
            .Append(RepositoryPaths.Root).SelectMany(directory => Directory.GetFiles(directory, "README.md"))
            .Concat(Directory.GetFiles(Path.Combine(RepositoryPaths.Root, "docs"), "*.md", SearchOption.AllDirectories));

    [GeneratedRegex(@"^ *``` *(csharp|cs|c#)( [^\n]*)?\n(?<code>.*?)^ *```", RegexOptions.Multiline | RegexOptions.Singleline | RegexOptions.IgnoreCase)]
    private static partial Regex Block();

    [GeneratedRegex(@"\bdb\.")]
    private static partial Regex DatabaseUse();

    [GeneratedRegex(@"Console\.WriteLine\(.*; *// (.*)")]
    private static partial Regex Output();

    [GeneratedRegex("""MapGet\("([^"{]*)",""")]
    private static partial Regex Route();

    [GeneratedRegex(@"^using .*(OpenAsync|new TsdbClient|Sdk\.Create)|WebApplication\.CreateBuilder", RegexOptions.Singleline)]
    private static partial Regex ProgramStart();
}
