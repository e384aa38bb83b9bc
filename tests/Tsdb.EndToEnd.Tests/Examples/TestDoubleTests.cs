using System.Reflection;
using Tsdb.Embedded;

namespace Tsdb.EndToEnd.Tests.Examples;

/// <summary>What the manual says about unit tests of code that uses <see cref="ITsdb"/>.</summary>
public sealed class TestDoubleTests
{
    [Test]
    public async Task OpenTemporaryAsync_TwoDatabases_AreIndependentAndDeletedOnDisposal()
    {
        await using TimeSeriesDatabase first = await TimeSeriesDatabase.OpenTemporaryAsync(), second = await TimeSeriesDatabase.OpenTemporaryAsync();
        first.Write("temperature", 21.5);
        string directory = Path.GetFullPath("../..", await first.SnapshotAsync());
        Assert.That(directory, Does.Exist);
        await first.DisposeAsync();

        Assert.That(directory, Does.Not.Exist);
        Assert.That(await second.LabelNamesAsync(), Is.Empty);
    }

    [Test]
    public void Mock_EveryMember_WorksExceptTheTwoWithSpans([Values("Moq", "NSubstitute")] string library)
    {
        ITsdb db = library == "Moq" ? new Moq.Mock<ITsdb>().Object : NSubstitute.Substitute.For<ITsdb>();
        ILookup<bool, MethodInfo> byHasSpan = typeof(ITsdb).GetMethods().ToLookup(method => method.GetParameters().Any(p => p.ParameterType.IsByRefLike));
        foreach (MethodInfo method in byHasSpan[false])
        {
            MethodInfo closed = method.IsGenericMethod ? method.MakeGenericMethod(typeof(Version)) : method;
            Assert.That(() => { closed.Invoke(db, new object?[method.GetParameters().Length]); }, Throws.Nothing, method.Name);
        }

        Assert.That(byHasSpan[true], Has.Exactly(2).Items);
        Assert.That(() => db.Write("temperature", 21.5), Throws.TypeOf<InvalidProgramException>());
        Assert.That(() => db.Write("temperature", DateTimeOffset.UnixEpoch, 21.5), Throws.TypeOf<InvalidProgramException>());
    }
}
