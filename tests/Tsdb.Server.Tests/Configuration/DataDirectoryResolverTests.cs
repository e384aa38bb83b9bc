using Tsdb.Server.Configuration;
using Tsdb.Testing.Files;

namespace Tsdb.Server.Tests.Configuration;

public sealed class DataDirectoryResolverTests
{
    private TemporaryDirectory _directory = null!;

    private string Project => _directory["project"];

    private string Program => Path.Combine(Project, "bin", "Release", "net11.0");

    [SetUp]
    public void SetUp() => _directory = new TemporaryDirectory();

    [TearDown]
    public void TearDown() => _directory.Dispose();

    [Test]
    public void Find_NoExistingData_UsesWorkingDirectory() => AssertFound(_directory["data"]);

    [Test]
    public void Find_DataOnlyInProjectDirectory_UsesProjectDirectory()
    {
        AddData(Project);
        AssertFound(Path.Combine(Project, "data"));
    }

    [Test]
    public void Find_DataInBoth_UsesWorkingDirectory()
    {
        AddData(Project);
        AddData(_directory.Path);
        AssertFound(_directory["data"]);
    }

    [Test]
    public void Find_PublishedBuild_UsesWorkingDirectory()
    {
        AddData(Project);
        Assert.That(DataDirectoryResolver.Find("data", _directory.Path, Program), Is.EqualTo(_directory["data"]));
    }

    private static void AddData(string parent) =>
        File.WriteAllText(Path.Combine(Directory.CreateDirectory(Path.Combine(parent, "data")).FullName, "MANIFEST"), "");

    private void AssertFound(string expected)
    {
        Directory.CreateDirectory(Program);
        File.WriteAllText(Path.Combine(Project, "Tsdb.Server.csproj"), "");
        Assert.That(DataDirectoryResolver.Find("data", _directory.Path, Program), Is.EqualTo(expected));
    }
}
