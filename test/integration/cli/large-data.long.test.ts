import { testLargeMember } from './large-member.ts';

testLargeMember(5);
