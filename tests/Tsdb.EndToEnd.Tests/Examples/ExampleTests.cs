using System.Reflection;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;
using Tsdb.Client;
using Tsdb.Embedded;
using Tsdb.Testing.Files;
using Tsdb.Testing.Processes;

namespace Tsdb.EndToEnd.Tests.Examples;

/// <summary>Compiles all C# examples of the manual into one assembly, and runs those of each page in order on one database.</summary>
[NonParallelizable] // some examples listen to every meter of the process
public sealed class ExampleTests
{
    private Assembly _assembly = null!;

    private static IEnumerable<TestCaseData> Pages =>
        from page in Example.All.GroupBy(example => example.Page)
        from isRemote in (bool[])[false, true]
        where !isRemote || page.Any(example => example.ClaimsBoth)
        select new TestCaseData(page.Key, isRemote);

    [OneTimeSetUp]
    public void Compile()
    {
        var compilation = CSharpCompilation.Create(
            "Examples",
            Example.All.Select(example => CSharpSyntaxTree.ParseText(example.ToSource(), path: $"{example.Page}, example {example.Index + 1}")),
            ((string)AppContext.GetData("TRUSTED_PLATFORM_ASSEMBLIES")!).Split(Path.PathSeparator, StringSplitOptions.RemoveEmptyEntries)
                .Select(path => MetadataReference.CreateFromFile(path)),
            new CSharpCompilationOptions(OutputKind.DynamicallyLinkedLibrary, nullableContextOptions: NullableContextOptions.Enable));
        using var image = new MemoryStream();
        string errors = string.Join('\n', compilation.Emit(image).Diagnostics.Where(found => found.Severity == DiagnosticSeverity.Error));
        Assert.That(errors, Is.Empty);
        _assembly = Assembly.Load(image.ToArray());
    }

    [Test]
    public void Examples_OfEachPartOfTheManual_AreFound() =>
        Assert.That(Example.All.Select(example => example.Page), Is.SupersetOf(["README.md", "docs/dotnet/client.md", "src/Tsdb.Rules/README.md"]));

    [TestCaseSource(nameof(Pages))]
    public async Task Examples_OfAPage_RunAndPrintWhatTheySay(string page, bool isRemote)
    {
        Example[] examples = [.. Example.All.Where(example => example.Page == page && (!isRemote || example.ClaimsBoth))];
        using var directory = new TemporaryDirectory();
        await using ServerProcess? server = isRemote || examples.Any(example => example.NeedsServer) ? await ServerProcess.StartAsync(directory["data"]) : null;
        string? url = server?.Client.BaseAddress!.GetLeftPart(UriPartial.Authority);
        await using ITsdb db = isRemote ? PatientClientOf(url!) : await TimeSeriesDatabase.OpenTemporaryAsync();
        foreach (Example example in examples)
        {
            using var context = (ExampleContext)_assembly.CreateInstance($"{example.Namespace}.Program")!;
            await context.RunAsync(example, db, url);
        }
    }

    [Test]
    public async Task ForwardingGuide_WithItsTokens_ShowsTheRowAtTheCenter()
    {
        const string Page = "docs/operating/forwarding.md";
        Clients.ClientProgram.Require("bash", "curl");
        using var directory = new TemporaryDirectory();
        await using ServerProcess central = await ServerProcess.StartAsync(directory["central"]);
        string url = central.Client.BaseAddress!.GetLeftPart(UriPartial.Authority);
        (var shell, string[] blocks) = (new GuideShell(directory.Path, url), [.. PrintedCommands.Blocks(Page, "console")]);
        await shell.RunAsync(blocks[0]);
        Example program = Example.All.Single(example => example.Page == Page);
        Environment.SetEnvironmentVariable("CENTRAL_TOKEN", await shell.ExecuteAsync("echo $CENTRAL_TOKEN"));
        try
        {
            await using ITsdb unused = await TimeSeriesDatabase.OpenTemporaryAsync();
            using var context = (ExampleContext)_assembly.CreateInstance($"{program.Namespace}.Program")!;
            await context.RunAsync(program, unused, url);
        }
        finally
        {
            Environment.SetEnvironmentVariable("CENTRAL_TOKEN", null);
        }

        (string actual, string printed) = await shell.RunAsync(blocks[1]);
        Assert.That(actual, Is.EqualTo(printed).And.Not.Empty);
    }

    // By default a read waits 5 s for earlier writes, which a new server on a busy machine may exceed.
    private static TsdbClient PatientClientOf(string url) => new(new TsdbClientOptions { Endpoints = [new Uri(url)], StallTimeout = Eventually.MaxWait });
}
