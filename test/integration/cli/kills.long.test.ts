/** A size that CI can afford for every commit. */
import { testLargeMember } from './large-member.ts';

testLargeMember(1);
